package io.submarine.cluster.internal.support.json;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Shows from the class file that a getter, a setter or a constructor only moves values
 * from or to fields. No test with sample values could show that, because a method may
 * change only some values, for example by trimming a string.
 * <p>
 * The code of a method is described as a list of words, such as {@code load0 get:name
 * return}. Any instruction that is not needed for a move appears as {@code other}.
 */
final class FieldMoves {

	private static final Pattern GETTER = Pattern.compile("load0 get:(\\S+) return");

	/** A fluent setter returns its own object. */
	private static final Pattern MUTATOR = Pattern
		.compile("(load0 super )?(load0 load\\d+ put:\\S+ )++(load0 )?return");

	private FieldMoves() {
	}

	/** Returns the field that a getter returns, unless the getter does anything else. */
	static @Nullable Field source(Method getter) {
		Matcher move = GETTER.matcher(String.join(" ", code(getter)));
		return move.matches() ? ReflectionUtils.findField(getter.getDeclaringClass(), move.group(1)) : null;
	}

	/**
	 * Returns the field in which a setter or a constructor stores a parameter, unless it
	 * does anything other than storing each parameter once.
	 */
	static @Nullable Field target(Executable mutator, int parameter) {
		List<String> code = code(mutator);
		int slot = 1;
		for (int i = 0; i < parameter; i++) {
			slot += Type.getType(mutator.getParameterTypes()[i]).getSize();
		}
		int load = code.indexOf("load" + slot);
		boolean moves = load >= 0 && MUTATOR.matcher(String.join(" ", code)).matches()
				&& code.stream().filter((word) -> word.startsWith("put:")).count() == mutator.getParameterCount();
		return moves ? ReflectionUtils.findField(mutator.getDeclaringClass(), code.get(load + 1).substring(4)) : null;
	}

	/** Returns an empty list if the class is generated or cannot be parsed. */
	private static List<String> code(Executable executable) {
		Class<?> owner = executable.getDeclaringClass();
		String signature = (executable instanceof Method method) ? method.getName() + Type.getMethodDescriptor(method)
				: "<init>" + Type.getConstructorDescriptor((Constructor<?>) executable);
		Words words = new Words(Type.getInternalName(owner));
		try (InputStream file = owner.getResourceAsStream(ClassUtils.getClassFileName(owner))) {
			new ClassReader(file) {

				@Override
				protected void readBytecodeInstructionOffset(int offset) {
					words.all.add("other");
				}

			}.accept(new ClassVisitor(SpringAsmInfo.ASM_VERSION) {

				@Override
				public @Nullable MethodVisitor visitMethod(int access, String name, String descriptor,
						@Nullable String generics, String @Nullable [] exceptions) {
					return signature.equals(name + descriptor) ? words : null;
				}

			}, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
			return words.all;
		}
		catch (IOException | IllegalArgumentException ex) {
			return List.of();
		}
	}

	/** Names the instruction that the reader has just announced, if a move needs it. */
	private static final class Words extends MethodVisitor {

		private final List<String> all = new ArrayList<>();

		private final String ownClass;

		Words(String ownClass) {
			super(SpringAsmInfo.ASM_VERSION);
			this.ownClass = ownClass;
		}

		private void name(boolean recognized, String word) {
			if (recognized) {
				this.all.set(this.all.size() - 1, word);
			}
		}

		@Override
		public void visitVarInsn(int opcode, int slot) {
			name(opcode >= Opcodes.ILOAD && opcode <= Opcodes.ALOAD, "load" + slot);
		}

		@Override
		public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
			name(opcode == Opcodes.GETFIELD && owner.equals(this.ownClass), "get:" + field);
			name(opcode == Opcodes.PUTFIELD && owner.equals(this.ownClass), "put:" + field);
		}

		@Override
		public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
			name(method.equals("<init>") && (owner.equals("java/lang/Object") || owner.equals("java/lang/Record")),
					"super");
		}

		@Override
		public void visitInsn(int opcode) {
			name(opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN, "return");
		}

	}

}

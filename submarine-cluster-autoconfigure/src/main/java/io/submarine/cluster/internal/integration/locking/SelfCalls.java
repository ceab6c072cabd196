package io.submarine.cluster.internal.integration.locking;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocked;
import org.slf4j.Logger;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Scans a class file for calls to {@link ClusterLocked} methods on {@code this}, which
 * bypass the proxy. The scan performs no data flow analysis. To avoid false warnings, it
 * does not report a method that obtains another object of the same class, because that
 * object may be the proxy.
 */
final class SelfCalls extends ClassVisitor {

	private static final Logger logger = Loggers.get(ClusterLocked.class);

	private final String owner;

	/**
	 * The locked methods, keyed by method name and JVM descriptor.
	 */
	private final Map<String, Method> locked = new HashMap<>();

	/**
	 * The locked methods that are called on {@code this}, by the name of the caller.
	 */
	private final MultiValueMap<String, Method> found = new LinkedMultiValueMap<>();

	/**
	 * The names of all methods of the class that are called, by the name of the caller.
	 */
	private final MultiValueMap<String, String> callGraph = new LinkedMultiValueMap<>();

	private SelfCalls(Class<?> type, Set<Method> methods) {
		super(SpringAsmInfo.ASM_VERSION);
		this.owner = Type.getInternalName(type);
		methods.forEach((method) -> this.locked.put(method.getName() + Type.getMethodDescriptor(method), method));
	}

	static Set<Call> find(Class<?> type, Set<Method> methods) {
		SelfCalls calls = new SelfCalls(type, methods);
		try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
			if (file != null) {
				new ClassReader(file).accept(calls, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
			}
		}
		catch (IOException | IllegalArgumentException ex) {
			logger.debug("Cannot scan {} for calls to @ClusterLocked methods on 'this'", type, ex);
		}
		Set<Call> result = new LinkedHashSet<>();
		calls.found.forEach((caller, callees) -> callees
			.forEach((callee) -> result.add(new Call(caller, callee, calls.mayHoldLock(caller, callee)))));
		return result;
	}

	/**
	 * Returns whether a method can be reached from a method whose lock has the same name
	 * as the lock of the callee. Their keys can then be equal at runtime.
	 */
	private boolean mayHoldLock(String caller, Method callee) {
		Set<String> seen = new HashSet<>();
		return this.locked.values()
			.stream()
			.filter((method) -> lockOf(method).get(0).equals(lockOf(callee).get(0)))
			.anyMatch((method) -> reaches(method.getName(), caller, seen));
	}

	private boolean reaches(String from, String to, Set<String> seen) {
		List<String> called = this.callGraph.getOrDefault(from, List.of());
		return from.equals(to) || (seen.add(from) && called.stream().anyMatch((next) -> reaches(next, to, seen)));
	}

	@Override
	public MethodVisitor visitMethod(int access, String name, String descriptor, String signature,
			String[] exceptions) {
		// Skip bridge methods and static methods, because compilers generate them to
		// forward calls (static methods in the case of Kotlin).
		boolean skipped = (access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_STATIC)) != 0 || mentionsOwner(descriptor);
		return new Caller(name.startsWith("lambda$") ? name.split("\\$", -1)[1] : name, skipped);
	}

	private boolean mentionsOwner(String descriptor) {
		return descriptor.contains("L" + this.owner + ";");
	}

	private static List<String> lockOf(Method method) {
		ClusterLocked lock = Objects
			.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLocked.class));
		return List.of(lock.name(), lock.key());
	}

	record Call(String caller, Method callee, boolean mayHoldLock) {
	}

	private final class Caller extends MethodVisitor {

		private final String name;

		private final Set<Method> callees = new LinkedHashSet<>();

		private boolean hasOtherObject;

		Caller(String name, boolean hasOtherObject) {
			super(SpringAsmInfo.ASM_VERSION);
			this.hasOtherObject = hasOtherObject;
			this.name = name;
		}

		@Override
		public void visitMethodInsn(int opcode, String type, String method, String descriptor, boolean isInterface) {
			this.hasOtherObject |= mentionsOwner(Type.getReturnType(descriptor).getDescriptor());
			Method callee = SelfCalls.this.locked.get(method + descriptor);
			if (type.equals(SelfCalls.this.owner)) {
				SelfCalls.this.callGraph.add(this.name, method);
				if (callee != null) {
					this.callees.add(callee);
				}
			}
		}

		@Override
		public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
			for (Object argument : arguments) {
				// Detect a bound method reference, such as this::method.
				if (argument instanceof Handle handle && mentionsOwner(descriptor)) {
					visitMethodInsn(Opcodes.INVOKEVIRTUAL, handle.getOwner(), handle.getName(),
							handle.getDesc().startsWith("(") ? handle.getDesc() : "()V", false);
				}
			}
		}

		@Override
		public void visitFieldInsn(int opcode, String type, String field, String descriptor) {
			this.hasOtherObject |= mentionsOwner(descriptor);
		}

		@Override
		public void visitTypeInsn(int opcode, String type) {
			this.hasOtherObject |= type.equals(SelfCalls.this.owner);
		}

		@Override
		public void visitEnd() {
			if (!this.hasOtherObject) {
				this.callees.stream()
					.filter((callee) -> !holdsLockOf(callee))
					.forEach((callee) -> SelfCalls.this.found.add(this.name, callee));
			}
		}

		/**
		 * Returns whether the calling method is annotated with the same lock name and key
		 * as the callee. In that case the call would only reenter the lock, unless the
		 * arguments produce a different key, so it is not reported.
		 */
		private boolean holdsLockOf(Method callee) {
			return SelfCalls.this.locked.values()
				.stream()
				.anyMatch((method) -> method.getName().equals(this.name) && lockOf(method).equals(lockOf(callee)));
		}

	}

}

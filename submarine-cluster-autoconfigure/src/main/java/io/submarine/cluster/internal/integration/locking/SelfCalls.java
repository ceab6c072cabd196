package io.submarine.cluster.internal.integration.locking;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocked;
import org.slf4j.Logger;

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
final class SelfCalls {

	private static final Logger logger = Loggers.get(ClusterLocked.class);

	private final ClassDesc owner;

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
		this.owner = ClassDesc.of(type.getName());
		methods.forEach((method) -> this.locked.put(
				method.getName()
						+ MethodType.methodType(method.getReturnType(), method.getParameterTypes()).descriptorString(),
				method));
	}

	static Set<Call> find(Class<?> type, Set<Method> methods) {
		SelfCalls calls = new SelfCalls(type, methods);
		try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
			if (file != null) {
				ClassFile.of().parse(file.readAllBytes()).methods().forEach(calls::scan);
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

	private void scan(MethodModel method) {
		String name = method.methodName().stringValue();
		String caller = name.startsWith("lambda$") ? name.split("\\$", -1)[1] : name;
		List<CodeElement> code = method.code().map(CodeModel::elementList).orElse(List.of());
		List<Target> targets = code.stream()
			.flatMap(this::targets)
			.filter((target) -> target.owner().equals(this.owner))
			.toList();
		targets.forEach((target) -> this.callGraph.add(caller, target.name()));
		// Skip bridge methods and static methods, because compilers generate them to
		// forward calls (static methods in the case of Kotlin).
		if (method.flags().has(AccessFlag.BRIDGE) || method.flags().has(AccessFlag.STATIC)
				|| mentionsOwner(method.methodType().stringValue())
				|| code.stream().anyMatch(this::obtainsOtherObject)) {
			return;
		}
		targets.stream()
			.map((target) -> this.locked.get(target.name() + target.descriptor()))
			.filter((callee) -> callee != null && !holdsLockOf(caller, callee))
			.distinct()
			.forEach((callee) -> this.found.add(caller, callee));
	}

	private Stream<Target> targets(CodeElement instruction) {
		return switch (instruction) {
			case InvokeInstruction call ->
				Stream.of(new Target(call.owner().asSymbol(), call.name().stringValue(), call.type().stringValue()));
			// A bound method reference, such as this::method.
			case InvokeDynamicInstruction site when mentionsOwner(site.type().stringValue()) -> site.bootstrapArgs()
				.stream()
				.filter(DirectMethodHandleDesc.class::isInstance)
				.map(DirectMethodHandleDesc.class::cast)
				.map((handle) -> new Target(handle.owner(), handle.methodName(), handle.lookupDescriptor()));
			default -> Stream.empty();
		};
	}

	private boolean obtainsOtherObject(CodeElement instruction) {
		return switch (instruction) {
			case FieldInstruction field -> mentionsOwner(field.type().stringValue());
			case NewObjectInstruction created -> created.className().asSymbol().equals(this.owner);
			case TypeCheckInstruction cast -> cast.type().asSymbol().equals(this.owner);
			default -> targets(instruction).map(Target::descriptor)
				.anyMatch((descriptor) -> mentionsOwner(descriptor.substring(descriptor.indexOf(')') + 1)));
		};
	}

	private boolean mentionsOwner(String descriptor) {
		return descriptor.contains(this.owner.descriptorString());
	}

	/**
	 * Returns whether the calling method is annotated with the same lock name and key as
	 * the callee. In that case the call would only reenter the lock, unless the arguments
	 * produce a different key, so it is not reported.
	 */
	private boolean holdsLockOf(String caller, Method callee) {
		return this.locked.values()
			.stream()
			.anyMatch((method) -> method.getName().equals(caller) && lockOf(method).equals(lockOf(callee)));
	}

	private static List<String> lockOf(Method method) {
		ClusterLocked lock = Objects
			.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLocked.class));
		return List.of(lock.name(), lock.key());
	}

	record Call(String caller, Method callee, boolean mayHoldLock) {
	}

	private record Target(ClassDesc owner, String name, String descriptor) {
	}

}

package io.submarine.cluster.architecture;

import java.io.File;
import java.io.RandomAccessFile;
import java.nio.channels.Channel;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Date;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.support.file.FileSync;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.member.ClusterMembers;
import org.jspecify.annotations.NullMarked;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The architecture rules for a library whose packages are below {@code base}. */
final class ArchitectureRules {

	private static final String[] WIRING = { "autoconfigure", "internal.setup", "internal.check", "internal.test",
			"internal.properties", "internal.actuator", "internal.integration.localstate" };

	private static final String[] INTEGRATIONS = { "internal.integration", "session", "ratelimit" };

	private static final Set<String> JDK_TIMED = Set.of("delayedExecutor", "orTimeout", "completeOnTimeout");

	private static final Set<Class<?>> THREAD_SOURCES = Set.of(Thread.class, ThreadPoolExecutor.class,
			ScheduledThreadPoolExecutor.class, Timer.class);

	private final String base;

	private final Layers layers;

	ArchitectureRules(String base) {
		this.base = base;
		this.layers = new Layers(base);
	}

	ArchRule layersLookDownOnly() {
		return classes().that(not(this.layers.entryPoint()))
			.should(this.layers.useNoHigherLayer())
			.because("a layer that knows those above it can be neither understood nor tested without them;"
					+ " move what both need to the lower one, or give the lower one an interface");
	}

	ArchRule packagesHaveNoCycles() {
		return slices().matching("io.submarine.(**)")
			.should()
			.beFreeOfCycles()
			.ignoreDependency(this.layers.entryPoint(), this.layers.api())
			.because("packages in a cycle are one package; break it with an interface on the lower side");
	}

	ArchRule serverClassesHaveNoCycles() {
		return classesHaveNoCycles(this.layers.in("internal.server", "internal.server.replicated"));
	}

	ArchRule sqlLogClassesHaveNoCycles() {
		return classesHaveNoCycles(this.layers.in("internal.server.sql", "internal.sqllog"));
	}

	ArchRule lockClassesHaveNoCycles() {
		return classesHaveNoCycles(this.layers.in("internal.lock"));
	}

	ArchRule taskClassesHaveNoCycles() {
		return classesHaveNoCycles(this.layers.in("internal.task", "internal.integration.scheduling")
			.or(this.layers.in("internal.state")
				.and(DescribedPredicate.describe("belong to tasks", (type) -> type.getName().contains(".Task")))));
	}

	private static ArchRule classesHaveNoCycles(DescribedPredicate<JavaClass> selected) {
		SliceAssignment bySourceFile = new SliceAssignment() {

			@Override
			public SliceIdentifier getIdentifierOf(JavaClass type) {
				return selected.test(type) ? SliceIdentifier.of(type.getName().replaceAll(".*\\.|\\$.*", ""))
						: SliceIdentifier.ignore();
			}

			@Override
			public String getDescription() {
				return "the top-level classes";
			}

		};
		return slices().assignedFrom(bySourceFile)
			.should()
			.beFreeOfCycles()
			.because("a component must receive its collaborators instead of the class that wires them together");
	}

	ArchRule serverStateIsPrivate() {
		return fields().that()
			.areDeclaredInClassesThat(this.layers.in("internal.server", "internal.server.replicated")
				.and(JavaClass.Predicates.TOP_LEVEL_CLASSES))
			.and()
			.areNotStatic()
			.should()
			.bePrivate()
			.because("a component must receive its collaborators instead of finding them in another component");
	}

	ArchRule stateUsesOnlyTheProtocol() {
		return noClasses().that(this.layers.in("internal.state"))
			.should()
			.dependOnClassesThat(libraryExcept(Layers.ROOT, "internal.protocol", "internal.stats", "internal.state"))
			.because("the state machine must be deterministic, which the other packages are not");
	}

	ArchRule serverIsHiddenFromTheFeatures() {
		return noClasses()
			.that(not(this.layers.inOrBelow("internal.server", "internal.state", "internal.sqllog", "internal.jdbc",
					"internal.instance", "internal.setup", "internal.check", "autoconfigure")))
			.should()
			.dependOnClassesThat(this.layers.inOrBelow("internal.server", "internal.state"))
			.because("every feature must also work on an instance that runs no server");
	}

	/** Each API package is listed with the only internal packages that it may use. */
	ArchRule apiDoesNotUseItsImplementation() {
		return CompositeArchRule
			.of(mayUse(this.layers.api().and(not(this.layers.inOrBelow("metadata", "workbench", "autoconfigure"))),
					"internal.support"))
			.and(mayUse(this.layers.in("metadata"), "internal.support", "internal.protocol", "internal.client"))
			.and(mayUse(this.layers.in("workbench"), "internal.support", "internal.member"))
			.because("the implementation of a feature depends on its API, and not the reverse");
	}

	private ArchRule mayUse(DescribedPredicate<JavaClass> api, String... internalPackages) {
		return noClasses().that(api)
			.should()
			.dependOnClassesThat(libraryExcept(internalPackages).and(not(this.layers.api())));
	}

	private DescribedPredicate<JavaClass> libraryExcept(String... packages) {
		return this.layers.library().and(not(this.layers.inOrBelow(packages)));
	}

	ArchRule stateIsPure() {
		return noClasses().that(this.layers.in("internal.state"))
			.should()
			.dependOnClassesThat(resideInAnyPackage("com.alipay..", "org.springframework..", "io.netty..",
					"java.nio.file..", "java.net..", "..concurrent.."))
			.orShould()
			.dependOnClassesThat(resideInAnyPackage("java.time..").and(not(equivalentTo(Duration.class))))
			.orShould()
			.dependOnClassesThat(assignableTo(Thread.class).or(assignableTo(File.class))
				.or(assignableTo(RandomAccessFile.class))
				.or(assignableTo(Channel.class))
				.or(assignableTo(Random.class))
				.or(assignableTo(TimerTask.class)))
			.orShould(readClockOrChance())
			.because("each server applies the same commands and must come to the same state: time comes in the"
					+ " command, and threads, files and the network belong to internal.server");
	}

	ArchRule clientReadsNoWallClock() {
		return noClasses().that(this.layers.in("internal.client", "internal.client.retry"))
			.should()
			.callMethod(System.class, "currentTimeMillis")
			.orShould()
			.dependOnClassesThat(assignableTo(Clock.class).or(assignableTo(Instant.class)).or(assignableTo(Date.class)))
			.because("a wall clock may be hours wrong and jump: a client measures time by the monotonic clock alone");
	}

	/**
	 * This rule does not cover Netty's event loops, JRaft's timers or Spring's virtual
	 * threads, because those libraries create the threads themselves.
	 */
	ArchRule clocksAndThreadsStayInOnePackage() {
		return noClasses().that(not(this.layers.in("internal.support.concurrent")))
			.should()
			.accessTargetWhere(DescribedPredicate.describe("reads a clock of the machine or creates threads",
					(access) -> readsClock(access.getTarget()) || createsThreads(access.getTarget())))
			.because(
					"a simulation cannot move such a clock, nor replay such a thread; use the Clock and the Scheduler");
	}

	private static boolean readsClock(AccessTarget target) {
		if (target.getOwner().isEquivalentTo(System.class)) {
			return target.getName().equals("nanoTime") || target.getName().equals("currentTimeMillis");
		}
		return target.getOwner().getPackageName().equals("java.time") && (target.getName().equals("now")
				|| (target.getName().startsWith("system") && !target.getOwner().isEquivalentTo(ZoneId.class)));
	}

	private static boolean createsThreads(AccessTarget target) {
		return target.getOwner().isEquivalentTo(Executors.class)
				|| (target.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)
						&& THREAD_SOURCES.stream().anyMatch(target.getOwner()::isEquivalentTo));
	}

	ArchRule fileOperationsAreRetried() {
		return noClasses().that(not(equivalentTo(RetryingFiles.class)))
			.should()
			.accessTargetWhere(DescribedPredicate.describe("opens, creates, renames or deletes a file",
					(access) -> needsExclusiveAccess(access.getTarget())))
			.because("on Windows, the operation fails while a virus scanner holds the file; use RetryingFiles");
	}

	private static boolean needsExclusiveAccess(AccessTarget target) {
		String name = target.getName();
		return switch (target.getOwner().getSimpleName()) {
			case "Files" -> name.matches(
					"move|copy|lines|delete.*|write.*|read(All.*|String)|create(?!Temp).*|new(?!DirectoryStream).*");
			case "File" -> name.matches("renameTo|delete|createNewFile|mkdirs?");
			case "FileChannel", "AsynchronousFileChannel" -> name.equals("open");
			case "RandomAccessFile", "FileInputStream", "FileOutputStream", "FileReader", "FileWriter" ->
				name.equals(JavaConstructor.CONSTRUCTOR_NAME);
			case "FileSystemUtils", "FileUtils", "ProtoBufFile", "LocalSnapshotMetaTable" -> true;
			default -> false;
		};
	}

	ArchRule fsyncsAreObservable() {
		return noClasses().that(not(equivalentTo(FileSync.class)))
			.should()
			.accessTargetWhere(DescribedPredicate.describe("fsyncs a file", (access) -> fsyncs(access.getTarget())))
			.because("the simulated disk of PowerFailureTests would not see the fsync; use DurableFile or FileSync");
	}

	private static boolean fsyncs(AccessTarget target) {
		String name = target.getName();
		return switch (target.getOwner().getSimpleName()) {
			case "FileChannel", "AsynchronousFileChannel", "MappedByteBuffer" -> name.equals("force");
			case "FileDescriptor" -> name.equals("sync");
			case "StandardOpenOption" -> name.matches("D?SYNC");
			case "Utils" -> name.matches("fsync|atomicMoveFile");
			default -> false;
		};
	}

	/**
	 * The rule recognizes a flag by its name. In the exempt classes, the flag also
	 * controls something other than its message, such as a counter or a message about the
	 * recovery.
	 */
	ArchRule recurringMessagesUseTheLogLimiter() {
		return noFields().that()
			.haveNameMatching("warned.*|logged|reported|.*(Warned|Logged|Reported)")
			.and()
			.areDeclaredInClassesThat()
			.haveNameNotMatching(".*\\.(JobPlanner|ReasonLog|Watchdog)")
			.should()
			.haveRawType(boolean.class)
			.orShould()
			.haveRawType(AtomicBoolean.class)
			.because("a LogLimiter already logs a message once, once for each key or at most once per interval");
	}

	ArchRule noThreadIsSharedWithTheApplication() {
		return noClasses().should()
			.accessTargetWhere(
					DescribedPredicate.describe("runs on a thread of the JDK's", ArchitectureRules::isShared))
			.orShould()
			.dependOnClassesThat(equivalentTo(ForkJoinPool.class))
			.because("the application can block the JDK's common pool and its one timer for futures, and leases, time"
					+ " limits and what else must happen in time with them; use the Scheduler, and name an executor");
	}

	private static boolean isShared(JavaAccess<?> access) {
		AccessTarget target = access.getTarget();
		String name = target.getName();
		if (target.getOwner().isEquivalentTo(CompletableFuture.class)
				|| target.getOwner().isEquivalentTo(CompletionStage.class)) {
			return JDK_TIMED.contains(name) || (name.endsWith("Async") && target instanceof CodeUnitAccessTarget method
					&& method.getRawParameterTypes().stream().noneMatch((type) -> type.isEquivalentTo(Executor.class)));
		}
		return name.equals("parallelStream") || name.equals("parallel");
	}

	ArchRule bootIsWiringOnly() {
		return noClasses().that(not(inWiring()))
			.and(not(this.layers.inOrBelow(INTEGRATIONS)
				.and(DescribedPredicate.describe("are auto-configurations",
						(type) -> type.getName().matches(".*AutoConfiguration(\\$.*)?")))))
			.and(not(simpleName("Bucket4jStarterImportFilter")))
			.should()
			.dependOnClassesThat(resideInAnyPackage("org.springframework.boot.."))
			.because("the library works without Spring Boot, so only the wiring and the Actuator support may use it");
	}

	ArchRule engineDoesNotKnowSpring() {
		return noClasses().that(not(inWiring()))
			.and(not(this.layers.inOrBelow(INTEGRATIONS)))
			.and(not(this.layers.in("metadata", "event", "member", "workbench", "internal.event",
					"internal.support.json", "internal.support.caller", "internal.support.classpath")))
			.and(not(simpleName("ConditionFailedException")))
			.and(not(simpleName("MetadataTemplates")))
			.and(not(simpleName("JobSchedule")))
			.and(not(simpleName("Planner")))
			.should()
			.dependOnClassesThat(resideInAnyPackage("org.springframework.."))
			.because("the engine and its vocabulary are plain Java; Spring is for what users meet");
	}

	ArchRule raftStaysInTheServer() {
		return noClasses()
			.that(not(this.layers.in("internal.server.replicated", "internal.server.raft", "internal.server.storage",
					"internal.server.voters", "internal.transport.raft")))
			.and()
			// These classes declare the Node bean and the customizers of JRaft's options.
			.haveNameNotMatching(".*\\.autoconfigure\\.(RaftNodeAutoConfiguration|ClusterOptions|ServerListMode)")
			.should()
			.dependOnClassesThat(resideInAnyPackage("com.alipay.."))
			.because("a client is not a Raft node, and the rest must not change when the Raft library does;"
					+ " go through the interfaces of internal.protocol");
	}

	ArchRule nettyStaysInTheTransport() {
		return noClasses().that(not(inWiring()))
			.and(not(this.layers.in("internal.transport", "internal.transport.frame", "internal.transport.guard",
					"internal.transport.raft", "internal.security")))
			.should()
			.dependOnClassesThat(resideInAnyPackage("io.netty.."))
			.because("only the transport knows what carries the messages; go through Connector and ClusterService of"
					+ " internal.protocol");
	}

	ArchRule apiHidesTheEngine() {
		return classes().that(this.layers.api())
			.and()
			.arePublic()
			.should(showNoInternalType())
			.because("what a method shows must be kept; internal types may change with each version");
	}

	ArchRule onlyTheSetupCallsTheInstance() {
		return noClasses().that()
			.haveNameNotMatching(".*\\.(Cluster(Parts|Factory|AutoConfiguration)|RaftNodeAutoConfiguration)(\\$.*)?")
			.and(not(belongToAnyOf(ClusterInstance.class)))
			.should()
			.accessTargetWhere(DescribedPredicate.describe("belongs to a ClusterInstance",
					(access) -> access.getTargetOwner().isEquivalentTo(ClusterInstance.class)))
			.because("the application may have replaced the Cluster bean; use ClusterParts");
	}

	ArchRule partsAreGiven() {
		return noClasses().should(testTheClassOfAPart())
			.because("code that asks whether a part of a cluster is ours does nothing for a wrapper or a mock;"
					+ " let the wiring give it the part of a ClusterInstance");
	}

	private static ArchCondition<JavaClass> testTheClassOfAPart() {
		DescribedPredicate<JavaClass> part = assignableTo(Cluster.class).or(assignableTo(ClusterServer.class))
			.or(assignableTo(ClusterLocks.class))
			.or(assignableTo(ClusterMembers.class))
			.or(assignableTo(ClusterEventPublisher.class));
		return new ArchCondition<>("test the class of a part of a cluster, by instanceof or by Class.isInstance") {

			@Override
			public void check(JavaClass type, ConditionEvents events) {
				type.getInstanceofChecks()
					.stream()
					.filter((check) -> part.test(check.getRawType()))
					.forEach((check) -> events.add(SimpleConditionEvent.satisfied(check,
							check.getOwner().getFullName() + " tests for " + check.getRawType().getSimpleName())));
				for (JavaCodeUnit code : type.getCodeUnits()) {
					if (code.getReferencedClassObjects().stream().anyMatch((literal) -> part.test(literal.getRawType()))
							&& code.getAccessesFromSelf()
								.stream()
								.anyMatch((access) -> access.getName().equals("isInstance"))) {
						events.add(SimpleConditionEvent.satisfied(code, code.getFullName() + " tests with isInstance"));
					}
				}
			}

		};
	}

	ArchRule packagesAreNullMarked() {
		return classes()
			.should(ArchCondition.from(DescribedPredicate.describe("be in a @NullMarked package",
					(type) -> type.getPackage().isAnnotatedWith(NullMarked.class))))
			.because("null is only what says @Nullable: add a package-info with purpose, entry type, threading and"
					+ " failure");
	}

	private DescribedPredicate<JavaClass> inWiring() {
		return this.layers.inOrBelow(WIRING).as("are wiring");
	}

	private static ArchCondition<JavaClass> readClockOrChance() {
		return new ArchCondition<>("read clock or chance") {
			@Override
			public void check(JavaClass type, ConditionEvents events) {
				for (JavaAccess<?> access : type.getAccessesFromSelf()) {
					AccessTarget target = access.getTarget();
					boolean found = target.getOwner().isEquivalentTo(System.class)
							|| (target.getOwner().isEquivalentTo(UUID.class) && target.getName().equals("randomUUID"))
							|| (target.getOwner().isEquivalentTo(Math.class) && target.getName().equals("random"));
					events.add(new SimpleConditionEvent(access, found && !target.getName().equals("arraycopy"),
							access.getDescription()));
				}
			}
		};
	}

	private ArchCondition<JavaClass> showNoInternalType() {
		return new ArchCondition<>("show no internal type") {
			@Override
			public void check(JavaClass type, ConditionEvents events) {
				type.getCodeUnits()
					.stream()
					.filter(ArchitectureRules::isVisible)
					.forEach((method) -> check(method, events));
			}

			private void check(JavaCodeUnit method, ConditionEvents events) {
				method.getAllInvolvedRawTypes()
					.stream()
					.filter((shown) -> shown.getPackageName().startsWith(ArchitectureRules.this.base + ".internal"))
					.forEach((shown) -> events.add(
							SimpleConditionEvent.violated(method, method.getFullName() + " shows " + shown.getName())));
			}
		};
	}

	private static boolean isVisible(JavaCodeUnit method) {
		return method.getModifiers().contains(JavaModifier.PUBLIC)
				|| method.getModifiers().contains(JavaModifier.PROTECTED);
	}

}

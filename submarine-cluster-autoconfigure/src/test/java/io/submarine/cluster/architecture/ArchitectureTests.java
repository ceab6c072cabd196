package io.submarine.cluster.architecture;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotApplied;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

class ArchitectureTests {

	private static final String BASE = "io.submarine.cluster";

	private static final String WRONG_BASE = "io.submarine.cluster.architecture.wrong";

	static final JavaClasses LIBRARY = importModulesOf(Cluster.class, JRaftClusterServer.class,
			ClusterAutoConfiguration.class);

	private static final JavaClasses WRONG = new ClassFileImporter().importPackages(WRONG_BASE);

	private static final Pattern OPENS_MEMBER = Pattern.compile(String.join("|",
			".*\\.(setAccessible|trySetAccessible|makeAccessible|privateLookupIn|define(Hidden)?Class)",
			"(DirectFieldAccessor|ReflectionTestUtils|FieldUtils|Updaters)\\..*", "Unsafe\\.(get|put).*",
			"PropertyAccessorFactory\\.forDirectFieldAccess", "BeanUtils\\.instantiateClass"));

	private static final Pattern CHANGES_JVM = Pattern
		.compile(String.join("|", "System\\.(set.*|clearProperty|getProperties)", "Runtime\\.addShutdownHook",
				"(Thread|Locale|TimeZone|SSLContext|ProxySelector|InternalLoggerFactory)\\.setDefault.*",
				"Security\\.(set|add|insert).*", "Logger\\.(set|add).*", "LoggingSystem\\.setLogLevel",
				"LoggerContext\\..*TurboFilter.*", ".*Registry\\.getDefaultRegistry", "ResourceLeakDetector\\.set.*",
				"Hooks\\.(?!is).*", "(Signal|NodeManager)\\..*", "ThreadPoolsFactory\\.register.*"));

	@ParameterizedTest
	@MethodSource
	void librarySatisfiesEachArchitectureRule(ArchRule rule) {
		rule.check(LIBRARY);
	}

	static Stream<ArchRule> librarySatisfiesEachArchitectureRule() {
		ArchitectureRules rules = new ArchitectureRules(BASE);
		return Stream.of(rules.layersLookDownOnly(), rules.packagesHaveNoCycles(), rules.packagesAreNullMarked(),
				rules.partsAreGiven(), rules.stateIsPure(), rules.clientReadsNoWallClock(), rules.bootIsWiringOnly(),
				rules.engineDoesNotKnowSpring(), rules.raftStaysInTheServer(), rules.nettyStaysInTheTransport(),
				rules.apiHidesTheEngine(), rules.noThreadIsSharedWithTheApplication(),
				rules.clocksAndThreadsStayInOnePackage(), rules.stateUsesOnlyTheProtocol(),
				rules.serverClassesHaveNoCycles(), rules.sqlLogClassesHaveNoCycles(), rules.lockClassesHaveNoCycles(),
				rules.taskClassesHaveNoCycles(), rules.serverStateIsPrivate(), rules.serverIsHiddenFromTheFeatures(),
				rules.apiDoesNotUseItsImplementation());
	}

	@ParameterizedTest
	@MethodSource
	void onlyAllowedClassesMakePotentiallyBlockingCalls(ArchRule rule, String wrongMethod) {
		rule.check(LIBRARY);
		eachRuleDetectsAnExampleViolation(rule, "CallsForeignCode." + wrongMethod);
	}

	static Stream<Arguments> onlyAllowedClassesMakePotentiallyBlockingCalls() {
		return Stream.of(arguments(ForeignCall.logging(), "logs"), arguments(ForeignCall.logging(), "prints"),
				arguments(ForeignCall.meters(), "counts"), arguments(ForeignCall.applicationEvents(), "publishes"),
				arguments(ForeignCall.nameResolution(), "resolves"),
				arguments(ForeignCall.watchThreads(), "waitsForWatches"),
				arguments(ForeignCall.callbackThreads(), "waitsForFutures"));
	}

	@Test
	void integrationsReachInternalComponentsOnlyThroughClusterParts() {
		class BypassesClusterParts {

			@SuppressWarnings("unused")
			Object locks(ClusterInstance instance) {
				return instance.locks();
			}

		}
		ArchRule rule = new ArchitectureRules(BASE).onlyTheSetupCallsTheInstance();
		rule.check(LIBRARY);
		assertThat(rule.evaluate(new ClassFileImporter().importClasses(BypassesClusterParts.class)).hasViolation())
			.isTrue();
	}

	@Test
	void onlyRetryingFilesOpensRenamesAndDeletesFiles() {
		class DoesNotRetry {

			@SuppressWarnings("unused")
			void use(Path file) throws IOException {
				new RandomAccessFile(file.toFile(), "r").close();
				Files.delete(Files.move(file, file.resolveSibling("moved")));
			}

		}
		ArchRule rule = new ArchitectureRules(BASE).fileOperationsAreRetried();
		rule.check(LIBRARY);
		assertThat(rule.evaluate(new ClassFileImporter().importClasses(DoesNotRetry.class))
			.getFailureReport()
			.getDetails()).hasSize(3);
	}

	@Test
	void recurringMessagesAreNotLimitedWithPrivateFlags() {
		class UsesFlags {

			@SuppressWarnings("unused")
			boolean warned;

			@SuppressWarnings("unused")
			final AtomicBoolean failureLogged = new AtomicBoolean();

		}
		ArchRule rule = new ArchitectureRules(BASE).recurringMessagesUseTheLogLimiter();
		rule.check(LIBRARY);
		assertThat(
				rule.evaluate(new ClassFileImporter().importClasses(UsesFlags.class)).getFailureReport().getDetails())
			.hasSize(2);
	}

	@Test
	void onlyFileSyncFsyncsFiles() {
		class BypassesFileSync {

			@SuppressWarnings("unused")
			void use(RandomAccessFile file, Path path) throws IOException {
				file.getFD().sync();
				file.getChannel().force(true);
				Files.write(path, new byte[0], StandardOpenOption.DSYNC);
			}

		}
		ArchRule rule = new ArchitectureRules(BASE).fsyncsAreObservable();
		rule.check(LIBRARY);
		assertThat(rule.evaluate(new ClassFileImporter().importClasses(BypassesFileSync.class))
			.getFailureReport()
			.getDetails()).hasSize(3);
	}

	/**
	 * Before you add a class to this list, run it on a {@code SimulatedDisk}, and check
	 * that the test fails without each of its fsyncs.
	 */
	@Test
	void onlyClassesWithPowerFailureTestsRequestFsyncs() {
		assertThat(LIBRARY.stream()
			.flatMap((type) -> type.getCodeUnitAccessesFromSelf().stream())
			.filter((access) -> access.getName().startsWith("fsync"))
			.map((access) -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""))).containsOnly(
					"CheckedSnapshotStorage", "DataDirectory", "DataReplacement", "DiskLogDirectory", "DurableFile",
					"KnownData", "ListenerPosition", "LogControl", "LogFile", "RaftLog", "SnapshotFiles");
	}

	@Test
	void onlyJavaFormatUsesJavaDeserialization() {
		assertThat(LIBRARY.stream()
			.flatMap((type) -> type.getDirectDependenciesFromSelf().stream())
			.filter((dependency) -> dependency.getTargetClass()
				.getSimpleName()
				.matches(".*ObjectInputStream|SerializationUtils|DefaultDeserializer|DeserializingConverter"))
			.map((dependency) -> dependency.getOriginClass().getSimpleName())).containsOnly("JavaFormat");
	}

	/**
	 * The private members of another library can change with any release. Use a public
	 * API instead. If there is none, add a test to {@code PrivateMembersTests}, report a
	 * missing member, and list the class in {@code docs/architecture.md}.
	 */
	@Test
	void onlyListedClassesOpenPrivateMembers() {
		class OpensMembers {

			@SuppressWarnings("unused")
			Object open(Field field) {
				field.setAccessible(true);
				ReflectionUtils.makeAccessible(field);
				return new DirectFieldAccessor(field);
			}

		}
		assertThat(callers(LIBRARY, OPENS_MEMBER)).containsOnly(
				// These open the members of other libraries.
				"Components", "DirectApply", "Eviction", "LockedRefreshPostProcessor",
				// These open the classes of the application or of this library.
				"KeyNames", "MetadataTemplates", "MethodResults", "StoredFields");
		assertThat(callers(new ClassFileImporter().importClasses(OpensMembers.class), OPENS_MEMBER)).hasSize(3);
		// A class in a foreign package could use that package's members directly.
		assertThat(LIBRARY.stream().map((type) -> type.getName())).allMatch((name) -> name.startsWith(BASE + "."));
	}

	/**
	 * A global change also affects the application and its other libraries. If you cannot
	 * avoid the change, test it and list it in {@code docs/architecture.md}.
	 */
	@Test
	void onlyListedClassesChangeTheWholeJvm() {
		class ChangesTheJvm {

			@SuppressWarnings("unused")
			void change(Thread hook) {
				System.setProperty("name", "value");
				Runtime.getRuntime().addShutdownHook(hook);
				Thread.setDefaultUncaughtExceptionHandler(null);
			}

		}
		assertThat(callers(LIBRARY, CHANGES_JVM)).containsOnly("ClusterEnvironmentPostProcessor",
				"DefaultLogLevelsListener", "DependencyLogFilter", "LockFile", "RaftEnvironment", "RaftNode");
		assertThat(callers(new ClassFileImporter().importClasses(ChangesTheJvm.class), CHANGES_JVM)).hasSize(3);
	}

	/**
	 * Spring's flags and synchronizations mislead in the callbacks after a commit, so ask
	 * {@code CurrentTransaction} instead. Looking up a connection remains allowed.
	 */
	@Test
	void onlyOneClassInspectsBlockingTransactions() {
		assertThat(LIBRARY.stream()
			.flatMap((type) -> type.getCodeUnitAccessesFromSelf().stream())
			.filter((access) -> (access.getTargetOwner().getName() + "." + access.getName())
				.matches("org\\.springframework\\.transaction\\.(support\\.TransactionSynchronizationManager"
						+ "\\.(?!getResource)|interceptor\\.TransactionAspectSupport\\.).*"))
			.map((access) -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "")))
			.containsOnly("SpringTransactions");
	}

	/** Returns the top-level class of each call whose target matches a pattern. */
	private static Stream<String> callers(JavaClasses classes, Pattern target) {
		return classes.stream()
			.flatMap((type) -> type.getCodeUnitAccessesFromSelf().stream())
			.filter((access) -> target.matcher(access.getTargetOwner().getSimpleName() + "." + access.getName())
				.matches())
			.map((access) -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""));
	}

	@Test
	void analyzedClassesIncludeAllModulesButNoTestCode() {
		assertThat(LIBRARY.contain(Cluster.class)).isTrue();
		assertThat(LIBRARY.contain(JRaftClusterServer.class)).isTrue();
		assertThat(LIBRARY.contain(ClusterAutoConfiguration.class)).isTrue();
		assertThat(LIBRARY.contain(NotApplied.class)).isFalse();
	}

	@ParameterizedTest
	@MethodSource
	void eachRuleDetectsAnExampleViolation(ArchRule rule, String complaint) {
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> rule.check(WRONG))
			.withMessageContaining("because")
			.withMessageContaining(complaint);
	}

	static Stream<Arguments> eachRuleDetectsAnExampleViolation() {
		ArchitectureRules rules = new ArchitectureRules(WRONG_BASE);
		return Stream.of(arguments(rules.layersLookDownOnly(), "feed.LooksUp"),
				arguments(rules.clientReadsNoWallClock(), "ReadsWallClock"),
				arguments(rules.layersLookDownOnly(), "HasNoPlace is in a package that has no place"),
				arguments(rules.packagesHaveNoCycles(), "Slice cluster.architecture.wrong.internal.client.feed"),
				arguments(rules.serverClassesHaveNoCycles(), "Slice ReachesUp"),
				arguments(rules.serverStateIsPrivate(), "SharesItsState.part"),
				arguments(rules.packagesAreNullMarked(), "HasNoPlace"), arguments(rules.stateIsPure(), "ReadsClock"),
				arguments(rules.stateIsPure(), "OpensFile"), arguments(rules.stateIsPure(), "StartsThread"),

				arguments(rules.bootIsWiringOnly(), "KnowsBoot"),
				arguments(rules.engineDoesNotKnowSpring(), "KnowsBoot"),
				arguments(rules.raftStaysInTheServer(), "KnowsRaft"),
				arguments(rules.nettyStaysInTheTransport(), "KnowsNetty"),
				arguments(rules.apiHidesTheEngine(), "shown() shows"),
				arguments(rules.clocksAndThreadsStayInOnePackage(), "ReadsClock"),
				arguments(rules.clocksAndThreadsStayInOnePackage(), "StartsThread"),
				arguments(rules.noThreadIsSharedWithTheApplication(), "WaitsForTheApplication.onItsTimer"),
				arguments(rules.noThreadIsSharedWithTheApplication(), "WaitsForTheApplication.onItsPool"));
	}

	@Test
	void ruleAgainstInstanceofChecksOnClusterComponentsDetectsViolations() {
		// Import the lock packages too, because the rule needs to know which interfaces
		// the target of the instanceof check implements.
		JavaClasses wrong = new ClassFileImporter().importPackages(WRONG_BASE, BASE + ".internal.lock", BASE + ".lock");
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> new ArchitectureRules(WRONG_BASE).partsAreGiven().check(wrong))
			.withMessageContainingAll("because", "AsksForOurClass.byInstanceof", "AsksForOurClass.byIsInstance");
	}

	static JavaClasses importModulesOf(Class<?>... types) {
		return new ClassFileImporter().importUrls(
				Stream.of(types).map((type) -> type.getProtectionDomain().getCodeSource().getLocation()).toList());
	}

}

package io.submarine.cluster.architecture;

import java.util.regex.Pattern;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.lang.ArchRule;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/**
 * The calls that the application or its environment can block, each with the classes that
 * may make the call. Before you add a class, check on which threads and under which locks
 * it makes the call, and update "Calls into foreign code" in docs/architecture.md.
 */
final class ForeignCall {

	private ForeignCall() {
	}

	static ArchRule logging() {
		return confine(
				"(LoggerFactory|logging\\.Logger|System)\\.getLogger\\(|LogFactory\\.|System\\.(out|err)$|printStackTrace\\(\\)",
				"a log appender can block; use Loggers.get", "Loggers|LogQueue|RaftEnvironment");
	}

	static ArchRule meters() {
		return confine("^io\\.micrometer\\.core\\.",
				"a meter registry can block; report to an observer through MeterUpdates",
				"\\w*Meters|ClusterMetrics|DeploymentTag|\\w+AutoConfiguration");
	}

	static ArchRule applicationEvents() {
		return confine("^org\\.springframework\\..*\\.publishEvent\\(",
				"an event listener can block; publish on a thread that nothing else needs",
				"ClusterFactory|ViewChangePublisher|ListenerMethod|SessionEvents|ClusterDiscoveryClient");
	}

	static ArchRule nameResolution() {
		return confine(
				"InetAddress\\.get(ByName|AllByName|LocalHost|HostName|CanonicalHostName)\\("
						+ "|InetSocketAddress\\.<init>\\(java\\.lang\\.String|HostNames\\.lookUp\\(",
				"a DNS lookup can hang; resolve names at startup or through LastKnownAddresses",
				"HostNames|LastKnownAddresses|ServerAddress|ClusterPort|LeaderProbe|LocalAddresses"
						+ "|ClusterSecurity|DatabaseSetup");
	}

	static ArchRule watchThreads() {
		return confine("ClusterClient\\.watchers\\(\\)",
				"three listeners can block all watch threads; use a dedicated pool",
				"MetadataWatch|EventWatch|ClusterFactory");
	}

	static ArchRule callbackThreads() {
		return confine("(ClusterClient|TransientEntries)\\.callbacks\\(\\)",
				"the application's virtual threads can delay the callback threads; use services or ownTasks",
				"AsyncTemplate|ClusterMetadataTemplate|ClusterEventTemplate|Update|HeldLease|MetadataWatch|FeedWatch"
						+ "|ObservedClient|TicketLocks|TransientEntries|SharedBuckets");
	}

	private static ArchRule confine(String targets, String reason, String callers) {
		Pattern target = Pattern.compile(targets);
		return noClasses().that()
			.haveNameNotMatching(".*\\.(" + callers + ")(\\$.*)?")
			.should()
			.accessTargetWhere(DescribedPredicate.describe("can block (see ForeignCall)",
					(access) -> target.matcher(access.getTarget().getFullName()).find()))
			.because(reason);
	}

}

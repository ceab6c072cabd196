package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

/**
 * Decides which data set survives when instances of different data sets meet.
 * <p>
 * An instance discards data only for a data set that <i>replaces</i> its own. A newer
 * data set gains that status through a recovery. An older data set gains it when its
 * leader <i>overrules</i> the newer one, by committing a log entry that raises the
 * revision. The commit proves that the older data set has a quorum, and it keeps fencing
 * tokens from decreasing. If two data sets claim to replace each other, the older one
 * wins, because it can only have made its claim later.
 */
final class DataSets {

	/**
	 * The number of revisions that an overruled data set may still use before its
	 * instances have stopped serving.
	 */
	private static final long REVISION_MARGIN = 1_000_000;

	private final ServerReport own;

	private final Collection<ServerReport> reports;

	/**
	 * Creates the rules for the recent reports of all instances, including this instance.
	 */
	DataSets(ServerReport own, Collection<ServerReport> reports) {
		this.own = own;
		this.reports = reports;
	}

	static boolean isReplaced(long dataSet, Collection<ServerReport> reports) {
		return reports.stream().anyMatch((report) -> replaces(report, dataSet, reports));
	}

	private static boolean replaces(ServerReport report, long dataSet, Collection<ServerReport> reports) {
		return report.getReplacesList().contains(dataSet) && (report.getDataSet() < dataSet || reports.stream()
			.noneMatch(
					(other) -> other.getDataSet() == dataSet && other.getReplacesList().contains(report.getDataSet())));
	}

	private Stream<ServerReport> replacing() {
		return this.reports.stream().filter((report) -> replaces(report, this.own.getDataSet(), this.reports));
	}

	private Stream<ServerReport> fellows() {
		return this.reports.stream().filter((report) -> report.getDataSet() == this.own.getDataSet());
	}

	/**
	 * Returns whether the local data set disproves every recovery that claims to replace
	 * it. That requires a leader, and the data set must have been running at the time of
	 * the recovery. Servers that were stopped, frozen or without a quorum at that time,
	 * and later elected a leader with their outdated data, must not undo a recovery.
	 * @param ledRecently whether this instance knew a leader so recently that it cannot
	 * have taken part in the roll call of a recovery
	 */
	boolean outlivesRecoveries(boolean ledRecently, long nowMillis) {
		return (ledRecently || fellows().anyMatch((report) -> !report.getLeader().isEmpty()))
				&& replacing().allMatch((report) -> report.getDataSet() > this.own.getDataSet()
						&& servicePeriods(nowMillis).contains(IdentityFile.createdMillis(report.getDataSet())));
	}

	/**
	 * Returns the periods during which the local data set was running, given that it has
	 * a leader now.
	 */
	ServicePeriods servicePeriods(long nowMillis) {
		return ServicePeriods.until(nowMillis, fellows().flatMap((report) -> report.getServicePeriodsList().stream()));
	}

	/**
	 * Returns the action with which the leader overrules the newer data sets that it
	 * sees, or {@code null} if there are none. A new data set starts its revisions at the
	 * current time in microseconds, which covers instances that have not loaded their
	 * state yet.
	 */
	Action.@Nullable Overrule overrule(long nowMillis) {
		List<ServerReport> newer = this.reports.stream()
			.filter((report) -> report.getDataSet() > this.own.getDataSet()
					&& !this.own.getReplacesList().contains(report.getDataSet()))
			.toList();
		return newer.isEmpty() ? null
				: new Action.Overrule(newer.stream().map(ServerReport::getDataSet).distinct().toList(),
						newer.stream()
							.mapToLong((report) -> report.getRevision() + REVISION_MARGIN)
							.reduce(nowMillis * 1000, Math::max));
	}

	/**
	 * Returns the report of an instance whose data set has replaced the local one, or
	 * {@code null} if there is none.
	 */
	@Nullable ServerReport successor() {
		return preferred(replacing());
	}

	/**
	 * Returns the report of the leader of another data set, or {@code null} if there is
	 * none. An instance that has neither data nor a leader loses nothing by joining it.
	 * @param allRespond whether every address in DNS is responding. In that case, a
	 * recovery whose data no instance holds is ignored, because it can never replace that
	 * leader
	 */
	@Nullable ServerReport otherLeader(boolean allRespond) {
		List<ServerReport> claims = this.reports.stream()
			.filter((report) -> report.getHasData() || !allRespond)
			.toList();
		return preferred(this.reports.stream()
			.filter((report) -> report.getDataSet() != this.own.getDataSet() && isLeader(report)
					&& !isReplaced(report.getDataSet(), claims)));
	}

	/**
	 * Returns the report of an instance whose data set a new instance should join, or
	 * {@code null} if no instance has data.
	 */
	@Nullable ServerReport toJoin() {
		return preferred(this.reports.stream());
	}

	/**
	 * Chooses among the candidates that have data. Data sets that have not been replaced
	 * are preferred. Among those, the oldest data set that has a leader wins. If none has
	 * a leader, the newest data set wins.
	 */
	private @Nullable ServerReport preferred(Stream<ServerReport> candidates) {
		return candidates.filter(ServerReport::getHasData)
			.max(Comparator.comparing((ServerReport report) -> !isReplaced(report.getDataSet(), this.reports))
				.thenComparing(DataSets::isLeader)
				.thenComparingLong((report) -> isLeader(report) ? -report.getDataSet() : report.getDataSet()))
			.orElse(null);
	}

	private static boolean isLeader(ServerReport report) {
		return report.getConfirmedVotersCount() > 0;
	}

}

package io.submarine.cluster.internal.server.voters;

import java.util.List;

import com.alipay.sofa.jraft.entity.LogId;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.stats.VotersView;

/**
 * Describes the membership state of a server to the other servers and to operators. This
 * class is thread-safe.
 */
public record VoterReporter(VoterDriver driver, NodeAccess node, StorageAccess storage, ServerAccess server,
		ServerReports reports) {

	/**
	 * Builds the part of this server's report that describes its identity, its role and
	 * its leader.
	 */
	public ServerReport.Builder report() {
		VoterState present = this.driver.state();
		IdentityFile identity = present.identity();
		ServerAccess.Status status = this.server.status();
		StorageAccess.Data data = this.storage.data();
		ServerReport.Builder report = ServerReport.newBuilder()
			.setId(identity.id())
			.setDataSet(identity.dataSet())
			.addAllReplaces(identity.replaces())
			// During a restore, the backup is on disk shortly before the state contains
			// its data set ID. Do not report data without a data set.
			.setHasData(identity.dataSet() != 0 && present.hasData(data))
			.setHasVote(present.hasVote())
			// After a restart, the replicated state is empty until a leader is known, so
			// also derive the flag from the stored voters.
			.setBootstrapped(this.storage.store().bootstrapped() || (data.stored() && identity.voters().size() > 1))
			.setKnowsData(present.knowsData() || present.askedByVoter())
			.setRestores(present.run().restores())
			.setTerm(status.term())
			.addAllListed(VoterStep.texts(present.run().listed()))
			.addAllVoters(VoterStep.texts(identity.voters()));
		if (this.node.isLeader()) {
			report.setLeader(present.run().address().toString()).setOverview(this.driver.overview());
			// Report the voters only when the server is serving as leader. Until then,
			// the term and the voters may be left over from an earlier term in which it
			// was the leader.
			if (status.leading()) {
				report.addAllConfirmedVoters(VoterStep.texts(this.driver.state().confirmed()));
			}
		}
		else if (status.leader() != null) {
			report.setLeader(status.leader().toString());
		}
		else {
			LogId last = this.node.lastLogId();
			report.setLastLogTerm(last.getTerm()).setLastLogIndex(last.getIndex());
		}
		return report;
	}

	/**
	 * Returns the servers of the cluster as the leader last reported them. Falls back to
	 * this server's own view if no overview from the leader applies.
	 */
	public VotersView view() {
		VoterState state = this.driver.state();
		if (state.others().isEmpty()) {
			return new VotersView(
					List.of(new VotersView.Server(state.run().address(), state.identity().id(), true, true, 0L)), null);
		}
		ServerAddress leader = this.server.status().leader();
		Overview ofLeader = (leader != null && state.hasVote()) ? this.reports.overviewOf(leader) : null;
		return Overviews.toView((ofLeader != null) ? ofLeader : this.driver.overview());
	}

}

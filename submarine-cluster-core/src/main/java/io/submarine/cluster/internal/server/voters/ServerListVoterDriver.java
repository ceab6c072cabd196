package io.submarine.cluster.internal.server.voters;

import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * The {@link VoterDriver} for a server that is configured with a server list. It runs the
 * rules of {@link ServerListStep}.
 */
public final class ServerListVoterDriver extends VoterDriver {

	private static final Logger logger = Loggers.get(ServerListVoterDriver.class);

	private final VoterMachine<ServerListState> machine;

	private final ServerListHost host;

	/**
	 * Creates a driver that has not been started yet.
	 * @param knowsData the value that {@link ServerListHost#rememberData} last stored
	 */
	public ServerListVoterDriver(Run run, IdentityFile identity, boolean knowsData, ServerListHost host,
			ServerReports reports, Executor loop, Executor blocking, Clock clock, RandomGenerator random) {
		super(run, host, reports, loop, blocking, clock, random);
		this.machine = new VoterMachine<>(
				VoterState.initial(run, identity, new ServerListState(knowsData, false, 0, true)));
		this.host = host;
	}

	@Override
	VoterMachine<ServerListState> machine() {
		return this.machine;
	}

	@Override
	void perform(Action action) {
		if (action instanceof Action.Bootstrap bootstrap) {
			step(new Observation.Bootstrapped(this.host.bootstrap(bootstrap.identity())));
		}
		else if (action instanceof Action.RememberData data) {
			this.host.rememberData(data.known());
			step(new Observation.DataRemembered(data.known()));
		}
		else if (action instanceof Action.ReportDataLoss report) {
			this.host.reportDataLoss(Messages.of(report.loss()));
		}
		else if (action == Action.Plain.REFUSE_EMPTY_START) {
			throw this.host.dataIsKnown();
		}
		else if (action == Action.Plain.RESTART_AS_NEW) {
			logger.info("The cluster that this server was about to join no longer exists. The server is looking "
					+ "for another cluster to join.");
			this.host.switchDataSet(0, null);
		}
		else if (action == Action.Plain.ELECT_NOW) {
			this.host.electNow();
		}
		else if (action == Action.Plain.RETIRE) {
			this.host.retire();
		}
		else {
			super.perform(action);
		}
	}

}

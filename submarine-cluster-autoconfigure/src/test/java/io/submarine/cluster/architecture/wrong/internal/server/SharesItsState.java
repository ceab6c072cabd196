package io.submarine.cluster.architecture.wrong.internal.server;

final class SharesItsState {

	final ReachesUp part = new ReachesUp(this);

}

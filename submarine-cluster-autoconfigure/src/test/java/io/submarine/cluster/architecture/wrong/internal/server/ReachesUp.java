package io.submarine.cluster.architecture.wrong.internal.server;

record ReachesUp(SharesItsState owner) {
}

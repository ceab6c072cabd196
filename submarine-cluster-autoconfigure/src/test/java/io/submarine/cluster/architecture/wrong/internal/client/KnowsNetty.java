package io.submarine.cluster.architecture.wrong.internal.client;

import io.netty.channel.Channel;

record KnowsNetty(Channel channel) {
}

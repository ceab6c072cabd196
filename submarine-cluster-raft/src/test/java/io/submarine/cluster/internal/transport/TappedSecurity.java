package io.submarine.cluster.internal.transport;

import java.util.Collection;
import java.util.function.Function;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;

/**
 * Adds a handler to each outgoing connection. The handler sees each received
 * {@code Frame}, and each {@code Batch} that is sent.
 *
 * @param security authenticates the connections
 * @param taps creates the handler for a connection to a server
 */
public record TappedSecurity(ConnectionSecurity security,
		Function<ServerAddress, ChannelHandler> taps) implements ConnectionSecurity {

	public static TransportSettings tap(TransportSettings settings, Function<ServerAddress, ChannelHandler> taps) {
		return new TransportSettings(settings.limits(), settings.links(), new TappedSecurity(settings.security(), taps),
				settings.environment());
	}

	@Override
	public void accept(Channel channel, AuthenticationContext connection) {
		this.security.accept(channel, connection);
	}

	@Override
	public void connect(Channel channel, Identity self, ServerAddress server) {
		channel.pipeline().addBefore(channel.pipeline().lastContext().name(), null, this.taps.apply(server));
		this.security.connect(channel, self, server);
	}

	@Override
	public void acceptServers(Collection<ServerAddress> servers) {
		this.security.acceptServers(servers);
	}

}

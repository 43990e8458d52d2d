package io.trireme.serving.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.trireme.apiserver.KeepAlive;

/**
 * Has the kernel end a connection whose client has vanished. A quiet one is probed. None is probed
 * while bytes are on their way, as a watch's bookmark is once a minute, and those are sent again
 * for a quarter of an hour; so they get the same limit ({@code TCP_USER_TIMEOUT}, which only epoll
 * offers).
 *
 * <p>That limit also ends a client that is there and takes nothing. The client of a stream may do
 * so for hours (a terminal that was stopped), so it is lifted while the connection has one. Used by
 * the connection's event loop alone.
 */
final class DeadPeerDetection {
    private static final int KERNELS_OWN = 0;

    private final Channel channel;
    private final int silenceMaxMillis;
    private int streams;

    private DeadPeerDetection(Channel channel, KeepAlive keepAlive) {
        this.channel = channel;
        this.silenceMaxMillis = Math.toIntExact(keepAlive.silenceMax().toMillis());
    }

    static DeadPeerDetection demand(Channel channel, KeepAlive keepAlive) {
        var config = channel.config();
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (channel instanceof EpollSocketChannel) {
            config.setOption(EpollChannelOption.TCP_KEEPIDLE, keepAlive.idleSeconds());
            config.setOption(EpollChannelOption.TCP_KEEPINTVL, keepAlive.pauseSeconds());
            config.setOption(EpollChannelOption.TCP_KEEPCNT, keepAlive.probes());
        } else {
            keepAlive
                    .socketOptions()
                    .forEach((option, value) ->
                            config.setOption(NioChannelOption.of(option), value));
        }
        var signs = new DeadPeerDetection(channel, keepAlive);
        signs.limitUnacknowledged();
        return signs;
    }

    void streamBegins() {
        streams++;
        limitUnacknowledged();
    }

    void streamEnded() {
        streams--;
        limitUnacknowledged();
    }

    private void limitUnacknowledged() {
        if (channel instanceof EpollSocketChannel socket && socket.isOpen()) {
            socket.config().setTcpUserTimeout(streams == 0 ? silenceMaxMillis : KERNELS_OWN);
        }
    }
}

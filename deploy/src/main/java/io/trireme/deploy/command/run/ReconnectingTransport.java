package io.trireme.deploy.command.run;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.operations.certificates.Reloaded;

import javax.net.ssl.SSLContext;

/** A hollow node's transport, which connects again when its certificate files have changed. */
final class ReconnectingTransport implements ApiTransport {
    private final Reloaded<SSLContext> tls;
    private final Connector connector;
    private volatile ApiTransport current;
    private SSLContext connected;

    /** Opens a transport. */
    interface Connector {
        ApiTransport connect(SSLContext tls) throws InterruptedException;
    }

    ReconnectingTransport(Reloaded<SSLContext> tls, Connector connector)
            throws InterruptedException {
        this.tls = tls;
        this.connector = connector;
        this.connected = tls.get();
        this.current = connector.connect(connected);
    }

    /** Calls in flight fail if it reconnects. Only one thread may call it. */
    void refresh() throws InterruptedException {
        SSLContext latest = tls.refresh();
        if (!latest.equals(connected)) {
            ApiTransport previous = current;
            current = connector.connect(latest);
            connected = latest;
            previous.close();
        }
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return current.call(call);
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return current.stream(call);
    }

    @Override
    public void close() {
        current.close();
    }
}

package io.github.flowablepubsub.starter.manual;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** An HTTP proxy on the loopback interface. It tunnels {@code CONNECT} requests, and only to the given local ports. */
final class ConnectProxy implements AutoCloseable {

    /** The addresses from which the proxy has connected, as the servers see them. */
    final Set<SocketAddress> origins = ConcurrentHashMap.newKeySet();

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private final Set<Integer> ports;
    private final @Nullable String login;

    /**
     * Starts the proxy.
     *
     * @param login the {@code user:password} that clients must send; null to admit everyone
     */
    ConnectProxy(Set<Integer> ports, @Nullable String login) throws IOException {
        this.ports = ports;
        this.login = login;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    void closeTunnels() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                clients.add(client);
                threads.execute(() -> serve(client));
            }
        } catch (IOException closed) {
            // The test has closed the proxy.
        }
    }

    private void serve(Socket client) {
        try (client) {
            // Buffering loses nothing, because the client waits for the response before it starts TLS.
            List<String> request = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            if (!isLoggedIn(request)) {
                respond(client, "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"proxy\"");
                return;
            }
            for (int port : ports) {
                if (request.contains("CONNECT 127.0.0.1:" + port + " HTTP/1.1")) {
                    tunnel(client, port);
                    return;
                }
            }
            respond(client, "403 Forbidden");
        } catch (IOException closed) {
            // The client or the server has gone.
        }
    }

    private boolean isLoggedIn(List<String> request) {
        if (login == null) {
            return true;
        }
        String header = "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(US_ASCII));
        return request.stream().anyMatch(header::equalsIgnoreCase);
    }

    private void tunnel(Socket client, int port) throws IOException {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            origins.add(server.getLocalSocketAddress());
            respond(client, "200 OK");
            threads.execute(() -> copy(server, client));
            copy(client, server);
        }
    }

    private static void respond(Socket client, String statusAndHeaders) throws IOException {
        client.getOutputStream().write(("HTTP/1.1 " + statusAndHeaders + "\r\n\r\n").getBytes(US_ASCII));
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // A tunnel ends when either side closes it.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closeTunnels();
        threads.shutdown();
    }
}

package io.github.flowablepubsub.sample.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A reverse proxy on loopback, which loses the browser's POST requests or their responses. */
final class FaultyNetwork implements AutoCloseable {

    enum Fault {
        NONE,
        /** Also loses queries. */
        OFFLINE,
        LOST_REQUEST,
        /** Forwards one request, and then loses the requests with which the browser repeats it. */
        LOST_RESPONSE,
        /** Loses one response, and recovers at once. */
        BRIEFLY_LOST_RESPONSE,
        /** Forwards the request, and answers 504. */
        GATEWAY_TIMEOUT
    }

    private static final Set<String> PER_HOP =
            Set.of("connection", "content-length", "host", "keep-alive", "transfer-encoding");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer proxy;
    private final String target;

    volatile Fault fault = Fault.NONE;

    /** A POST request waits for this latch. */
    volatile CountDownLatch gate = new CountDownLatch(0);

    /** Runs when a POST request has passed the gate, and may set its fault. */
    volatile Runnable beforePost = () -> {};

    FaultyNetwork(String target) throws IOException {
        this.target = target;
        proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.setExecutor(threads);
        proxy.createContext("/", exchange -> {
            // Closing an exchange that has no response closes its connection.
            try (exchange) {
                handle(exchange);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        proxy.start();
    }

    String host() {
        return "127.0.0.1:" + proxy.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException, InterruptedException {
        boolean post = exchange.getRequestMethod().equals("POST");
        if (post) {
            gate.await();
            beforePost.run();
        }
        Fault now = post || fault == Fault.OFFLINE ? fault : Fault.NONE;
        if (now == Fault.OFFLINE || now == Fault.LOST_REQUEST) {
            return;
        }
        HttpResponse<byte[]> response = forward(exchange);
        switch (now) {
            case LOST_RESPONSE -> fault = Fault.LOST_REQUEST;
            case BRIEFLY_LOST_RESPONSE -> fault = Fault.NONE;
            case GATEWAY_TIMEOUT -> exchange.sendResponseHeaders(504, -1);
            default -> {
                response.headers().map().forEach((name, values) -> {
                    if (isEndToEnd(name)) {
                        exchange.getResponseHeaders().put(name, values);
                    }
                });
                exchange.sendResponseHeaders(response.statusCode(), response.body().length);
                exchange.getResponseBody().write(response.body());
            }
        }
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange) throws IOException, InterruptedException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + target + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (isEndToEnd(name)) {
                values.forEach(value -> request.header(name, value));
            }
        });
        return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static boolean isEndToEnd(String header) {
        return !PER_HOP.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        proxy.stop(0);
        threads.shutdownNow();
    }
}

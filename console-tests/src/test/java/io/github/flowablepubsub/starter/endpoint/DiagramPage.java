package io.github.flowablepubsub.starter.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.browser.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** An empty page in a browser, on which the console's scripts draw diagrams without a running app. */
public final class DiagramPage implements AutoCloseable {

    private final Browser browser = Browser.start();
    private final HttpServer server;

    public DiagramPage() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("", "text/html", "<!doctype html><title>Diagram</title>");
        serve("picture.js", "text/javascript", Manual.read("console-tests/src/test/resources/picture.js"));
        InboxConsole.assets().forEach((name, text) -> serve(name, "text/javascript", text));
        server.start();
        browser.open("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Returns a diagram as a standalone SVG image, in which the shapes with the given ids are tinted. */
    public String svg(String bpmn, Map<String, String> labels, List<String> tinted) {
        return String.valueOf(browser.run(
                "return import('/picture.js').then(({ picture }) => picture(...arguments))", bpmn, labels, tinted));
    }

    private void serve(String name, String type, String text) {
        server.createContext("/" + name, exchange -> {
            try (exchange) {
                byte[] body = text.getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    @Override
    public void close() {
        server.stop(0);
        browser.close();
    }
}

package io.github.flowablepubsub.starter.outbox;

import io.github.flowablepubsub.crash.ChildNode;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;

/** A shop in a child JVM whose Pub/Sub never answers, so that each thread stops between its commit and its publish. */
final class DoomedShop {
    static final String PREFIX = "killed";

    /** Each committed send blocks a connection, so only one way has its healthy opposites. */
    static final List<Situation> SITUATIONS = Situation.all().stream()
            .filter(situation -> situation.fails() || situation.way() == Shop.Way.TASK)
            .toList();

    private DoomedShop() {}

    public static void main(String[] urls) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Shop shop = new Shop(database(urls[0]), database(urls[1]), "localhost:" + silent.getLocalPort());
            System.out.println(ChildNode.SIGNAL + "started");
            for (Situation situation : SITUATIONS) {
                new Thread(() -> {
                            situation.play(shop, PREFIX);
                            System.out.println(ChildNode.SIGNAL + "ended " + situation);
                        })
                        .start();
            }
            System.in.readAllBytes(); // ends with the test's JVM
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private static Database database(String url) {
        return new Database(TestDatabase.POSTGRES, url, false);
    }
}

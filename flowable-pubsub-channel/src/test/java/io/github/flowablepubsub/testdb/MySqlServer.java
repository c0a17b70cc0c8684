package io.github.flowablepubsub.testdb;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A MySQL server for tests, with durable commits. Runs the executable that the environment variable {@code MYSQLD}
 * names, or else the {@code mysqld} on the {@code PATH}.
 */
final class MySqlServer {

    static final Optional<Path> PROGRAM = find();

    static final String MISSING = "no mysqld on the PATH. Install MySQL 8.4, or set MYSQLD to the program";

    private static @Nullable MySqlServer server;

    private final String url;

    private MySqlServer() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("mysql");
        if (run(directory, "--initialize-insecure").waitFor() != 0) {
            throw failure(directory);
        }
        Path init = Files.writeString(
                directory.resolve("init.sql"),
                String.join(";\n", MariaDbServer.createUser(TestDatabase.MARIADB.owner)) + ";\n");
        int port = freePort();
        url = "jdbc:mysql://127.0.0.1:" + port + "/";
        Process process = run(
                directory,
                "--bind-address=127.0.0.1",
                "--mysqlx=OFF",
                // Turn off TLS, instrumentation and the spinning log writer threads. They cost processor time and
                // affect no test result.
                "--tls-version=",
                "--performance-schema=OFF",
                "--innodb-log-writer-threads=OFF",
                "--port=" + port,
                "--socket=" + directory.resolve("socket"),
                "--init-file=" + init,
                "--max-connections=200",
                "--skip-log-bin");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process, directory)));
        Awaitility.await()
                .until(() -> !process.isAlive()
                        || Files.readString(directory.resolve("log")).contains("ready for connections"));
        if (!process.isAlive()) {
            throw failure(directory);
        }
        MariaDbTimeZone.load(url, Hostility.ZONE);
    }

    static synchronized String url() {
        if (server == null) {
            try {
                server = new MySqlServer();
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("MySQL does not start", e);
            }
        }
        return server.url;
    }

    private static Process run(Path directory, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.orElseThrow(() -> new IOException(MISSING)).toString(),
                "--no-defaults",
                "--datadir=" + directory.resolve("data"),
                "--user=" + System.getProperty("user.name")));
        command.addAll(List.of(options));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private static IOException failure(Path directory) throws IOException {
        return new IOException(Files.readString(directory.resolve("log")));
    }

    private static void stop(Process process, Path directory) {
        process.destroyForcibly().onExit().join();
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static Optional<Path> find() {
        String configured = System.getenv("MYSQLD");
        if (configured != null) {
            return Optional.of(Path.of(configured));
        }
        // MariaDB also installs a program named mysqld, so skip directories that contain mariadbd.
        return Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv().getOrDefault("PATH", ""))
                .map(directory -> Path.of(directory, "mysqld"))
                .filter(program -> Files.isExecutable(program) && !Files.exists(program.resolveSibling("mariadbd")))
                .findFirst();
    }
}

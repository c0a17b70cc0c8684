package io.github.flowablepubsub.bench;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.locks.LockSupport;
import org.postgresql.ssl.WrappedFactory;

/**
 * A socket factory that simulates a remote database by delaying each response. The JDBC
 * driver loads the factory by class name, and calls only the overridden method. Nothing is encrypted.
 */
public final class Distance extends WrappedFactory {

    private static volatile long nanos = Settings.number("distance", 0) * 1000L;

    /** Sets the time that is added to each round trip of every pool. */
    static void set(int micros) {
        nanos = micros * 1000L;
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            private volatile boolean asked;

            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        asked = true;
                        out.write(bytes, offset, length);
                    }
                };
            }

            @Override
            public InputStream getInputStream() throws IOException {
                return new FilterInputStream(super.getInputStream()) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        if (asked) {
                            asked = false;
                            LockSupport.parkNanos(nanos);
                        }
                        return in.read(bytes, offset, length);
                    }
                };
            }
        };
    }
}

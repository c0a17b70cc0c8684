package io.github.flowablepubsub.pipelining;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.postgresql.ssl.WrappedFactory;

/**
 * A socket factory for PostgreSQL's driver that counts each thread's round trips. Counting JDBC calls would miss those
 * that the driver adds within a batch.
 */
public final class CountingSockets extends WrappedFactory {

    private static final ThreadLocal<Integer> ROUND_TRIPS = ThreadLocal.withInitial(() -> 0);

    static int ofThisThread() {
        return ROUND_TRIPS.get();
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
                            ROUND_TRIPS.set(ROUND_TRIPS.get() + 1);
                        }
                        return in.read(bytes, offset, length);
                    }
                };
            }
        };
    }
}

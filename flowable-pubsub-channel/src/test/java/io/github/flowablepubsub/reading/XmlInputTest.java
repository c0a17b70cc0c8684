package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an XML channel delivers valid messages, and that malicious XML can neither access files or hosts nor stall
 * the channel.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nothing-stops-the-rest")
class XmlInputTest {

    private final Lab lab = Lab.start(TestDatabase.H2);

    @BeforeAll
    void start() {
        lab.server.createTopic("xml");
        lab.server.createSubscription("xml-sub", "xml");
        lab.node.deployEvents(Map.of(
                "x.channel", Models.channel("xml", "xml-sub", "{}", Lab.FIXED, ", \"deserializerType\": \"xml\"")));
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private static String order(String head, String auftragId) {
        return head + "<order><auftragId>" + auftragId + "</auftragId></order>";
    }

    private void aGoodOneGoesThrough(String auftragId) {
        String instance = lab.startOrder("order-fulfilment", auftragId);
        lab.inbox.messageInState(lab.publish("xml", order("", auftragId)), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    private InboxTable.Row publishHostile(String body) {
        InboxTable.Row row = publishHostile(ByteString.copyFromUtf8(body));
        assertThat(row.payload()).isEqualTo(body);
        return row;
    }

    private InboxTable.Row publishHostile(ByteString body) {
        String id = lab.publish("xml", body, Map.of());
        Lab.eventually(
                "judged",
                () -> lab.inbox
                                .rows("MESSAGE_ID_ = '" + id + "' and STATE_ <> 'OPEN'")
                                .size()
                        == 1);
        InboxTable.Row row = lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").get(0);
        lab.server.awaitEmpty("xml-sub", Duration.ofSeconds(60));
        return row;
    }

    @Test
    void validXmlIsDeliveredBeforeAndAfterANonXmlBodyIsParkedAsUnreadable() {
        aGoodOneGoesThrough("4711");
        assertThat(publishHostile("no XML").reason()).isEqualTo("UNREADABLE");
        aGoodOneGoesThrough("4712");
    }

    @Test
    void xmlThatDeclaresUtf8Utf16OrLatin1IsDecodedAndDelivered() {
        for (Charset encoding : List.of(UTF_8, UTF_16, UTF_16LE, ISO_8859_1)) {
            String auftragId = "Müller-" + encoding;
            String instance = lab.startOrder("order-fulfilment", auftragId);
            // UTF_16LE covers a body that declares UTF-16 but has no byte order mark.
            String name = encoding.equals(UTF_16LE) ? "UTF-16" : encoding.name();
            String head = "<?xml version=\"1.0\" encoding=\"" + name + "\"?>";
            ByteString body = ByteString.copyFrom(order(head, auftragId), encoding);
            lab.inbox.messageInState(lab.publish("xml", body, Map.of()), "DONE");
            assertThat(lab.tasks(instance)).isEqualTo(1);
        }
    }

    /** Also covers encodings in which a search for the ASCII bytes of DOCTYPE would find nothing. */
    @Test
    void anExternalEntityReadsNoFile(@TempDir Path folder) throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "top-secret", UTF_8);
        // In a body with a DOCTYPE, Flowable looks for fields at the top level, so auftragId is the root element.
        String body = "<!DOCTYPE a [<!ENTITY g SYSTEM \"" + secret.toUri() + "\">]><auftragId>&g;</auftragId>";
        String wide = "<?xml version=\"1.0\" encoding=\"UTF-16\"?>";
        String padded = "<?xml version=\"1.0\"" + " ".repeat(400) + "encoding=\"ISO-2022-JP\"?>";
        for (ByteString hostile : List.of(
                ByteString.copyFromUtf8(body),
                ByteString.copyFrom(body, UTF_16),
                ByteString.copyFrom(wide + body, UTF_16BE),
                ByteString.copyFrom(wide + body, UTF_16LE),
                ByteString.copyFromUtf8(
                        padded + body.replace("DOCTYPE", "DOC\u001b(BTYPE").replace("ENTITY", "ENT\u001b(BITY")))) {
            InboxTable.Row row = publishHostile(hostile);
            assertThat(row.toString()).doesNotContain("top-secret");
            assertThat(row.reason()).isEqualTo("UNREADABLE");
        }
        aGoodOneGoesThrough("after-xxe");
    }

    @Test
    void anExternalEntityOpensNoNetworkConnection() throws IOException {
        try (ServerSocket host = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "http://" + host.getInetAddress().getHostAddress() + ":" + host.getLocalPort() + "/x.dtd";
            publishHostile(order("<!DOCTYPE order SYSTEM \"" + url + "\">", "dtd"));
            publishHostile(order("<!DOCTYPE a [<!ENTITY % p SYSTEM \"" + url + "\"> %p;]>", "pe"));
            publishHostile(order("<!DOCTYPE a [<!ENTITY g SYSTEM \"" + url + "\">]>", "&g;"));
            host.setSoTimeout(500);
            boolean called = true;
            try {
                host.accept().close();
            } catch (SocketTimeoutException e) {
                called = false;
            }
            assertThat(called).isFalse();
        }
        aGoodOneGoesThrough("after-ssrf");
    }

    @Test
    void aBillionLaughsAttackIsStopped() {
        StringBuilder head = new StringBuilder("<!DOCTYPE a [<!ENTITY e0 \"lol\">");
        for (int i = 1; i < 12; i++) {
            head.append("<!ENTITY e").append(i).append(" \"");
            head.append(("&e" + (i - 1) + ";").repeat(10)).append("\">");
        }
        InboxTable.Row row = publishHostile(order(head.append("]>").toString(), "&e11;"));
        assertThat(row.reason()).isIn("UNREADABLE", "NO_CORRELATION_VALUE", "NO_MATCH");
        assertThat(String.valueOf(row.correlationKey()).length()).isLessThan(256);
        aGoodOneGoesThrough("after-lol");
    }

    /** Covers very deep nesting, a huge element name, huge text values, and huge numbers of attributes and elements. */
    @Test
    @Tag("extended")
    void oversizedXmlIsHandledInBoundedTime() {
        String attributes =
                IntStream.range(0, 500_000).mapToObj(i -> " a" + i + "=\"\"").collect(Collectors.joining());
        for (String body : List.of(
                "<a>".repeat(100_000) + "</a>".repeat(100_000),
                "<" + "a".repeat(9_000_000) + "/>",
                "<a" + attributes + "/>",
                "<a b=\"" + "&lt;".repeat(2_000_000) + "\"/>",
                "<a>" + "&lt;<![CDATA[]]>".repeat(500_000) + "</a>",
                "<a>" + "<b/>".repeat(2_000_000) + "</a>")) {
            // This call enforces the time limit: it fails if the message is not handled within a minute.
            InboxTable.Row row = publishHostile(body);
            assertThat(row.reason()).isIn("UNREADABLE", "NO_CORRELATION_VALUE");
        }
        aGoodOneGoesThrough("after-too-much");
    }
}

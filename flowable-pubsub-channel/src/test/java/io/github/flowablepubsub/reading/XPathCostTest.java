package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Allocations;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** Tests that an XPath's cost grows with the body, or that the message is parked with a faster form. */
@Tag("extended")
@Tag("slow")
@Tag("flat-cost")
class XPathCostTest {

    private static byte[] lines(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> "<line><n>" + i + "</n></line>")
                .collect(Collectors.joining("", "<o>", "</o>"))
                .getBytes(UTF_8);
    }

    private static byte[] elements(int count) {
        return ("<o>" + "<a/>".repeat(count) + "</o>").getBytes(UTF_8);
    }

    private static String read(byte[] xml, String xpath) {
        Location location = Location.at(xpath);
        return Decoder.xml()
                .open(xml, Map.of(), Limits.NONE)
                .find(List.of(location))
                .get(location)
                .text();
    }

    /** These would visit over 100 million nodes if each line were compared with all others, and so be refused. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            /o/line[last()]/n | 15000
            //line[ last() ]/n | 15000
            (/o/line)[last()]/n | 15000
            (/o/line)[last() - 1]/n | 14999
            /o/line[n = 14000]/following-sibling::line[1]/n | 14001
            sum(/o/line/n) | 112507500
            sum(//n/../*) | 112507500
            count(//*) | 30001
            count(/o/line[1]/following-sibling::*) | 14999
            """)
    void aLongListIsRead(String xpath, String expected) {
        assertThat(read(lines(15_000), xpath)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/o/line[last()]/n", "count(//n)"})
    void tenTimesTheLinesCostAtMostTwelveTimesTheMemory(String xpath) {
        byte[] few = lines(1500);
        byte[] many = lines(15_000);

        assertThat(Allocations.of(() -> read(many, xpath))).isLessThan(12 * Allocations.of(() -> read(few, xpath)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/o/line[last() - 1]/n",
                "/o/*[last() - 1]/n",
                "/o/node()[position() = last()]/n",
                "/o/*[local-name() = 'line'][last()]/n",
                "/o/line[count(preceding-sibling::line) = 499]/n",
                "/o/*[count(preceding-sibling::*) = 499]/n",
                "/o/*[position() = count(../node())]/n",
                "/o/*[position() * 2 + 1 = count(//*)]/n"
            })
    void anXPathThatPassesOverTheListForEachItemIsRefusedOnALongList(String xpath) {
        assertThat(read(lines(500), xpath)).isIn("499", "500");
        assertThatThrownBy(() -> read(lines(6000), xpath))
                .isInstanceOf(UnreadableException.class)
                .hasMessageContainingAll(xpath, "5000000", "(/o/line)[last() - 1]");
    }

    /** Without a limit, the JDK would sort the matches for hours. The timeout only ends such a run. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anXPathThatSelectsTheListAgainForEachItemIsRefusedOnALongList() {
        String xpath = "count(/o/*/following-sibling::*)";

        assertThat(read(lines(100), xpath)).isEqualTo("99");
        assertThatThrownBy(() -> read(lines(60_000), xpath))
                .isInstanceOf(UnreadableException.class)
                .hasMessageContainingAll(xpath, "30 seconds of processor time", "from a single item");
    }

    @Test
    void aPositionAmongManyTextsIsRefused() {
        byte[] xml = ("<o>" + "x<br/>".repeat(6000) + "</o>").getBytes(UTF_8);

        assertThatThrownBy(() -> read(xml, "/o/text()[last()]")).hasMessageContaining("5000000");
    }

    @Test
    void tenTimesTheElementsAreRefusedWithinTwelveTimesTheMemory() {
        byte[] few = elements(120_000);
        byte[] many = elements(1_200_000);

        long ofFew = Allocations.of(() -> assertThat(read(few, "count(//a)")).isEqualTo("120000"));
        long ofMany = Allocations.of(() -> assertThatThrownBy(() -> read(many, "count(//a)"))
                .hasMessageContainingAll("250000 elements", "plain steps"));

        assertThat(ofMany).isLessThan(12 * ofFew);
    }

    @Test
    void anXPathAtTheLimitOfOperatorsIsRead() {
        assertThat(read(lines(1), "count(//*)" + " + count(//*)".repeat(24))).isEqualTo("75");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "count(/o/g/a[last()])",
                "sum(//a[last()])",
                "sum(/o/g/*[last()])",
                "sum(/o/g/a[last()][. > 2])",
                "sum(/o/g/a[. < 4][last()])",
                "/o/g[./a[last()] = 4]/@id",
                "/o/g[2]/@*[last()]",
                "sum(//*[last() - 1][not(*)])",
                "sum(/o/g/node()[position() < last()])",
                "sum(//text()[last()])",
                "sum(//b/preceding-sibling::*[last()])",
                "concat('*[last()]', 2 * 3)",
                "concat('/a[last()]', \"/b[last()]\", /o/g[last()]/@id)",
                "name(/o/g[1]/a[1]/..)",
                "count(//*) * count(//node())",
                "count(//a/ancestor::node())",
                "sum(//b/preceding-sibling::*)",
                "sum(//b/../*) + count(//b/following::text())",
                "name(//b/preceding::*)",
                "concat('//*', '../*')",
                "count(//namespace::*)",
                "string(/)",
                "count(id('x') | //text())",
                "sum(//a) div 3",
                "1 div 100000",
                "100000000000 * 100000000000",
                "-0",
                "-1 div 0",
                "number('x')",
                "/o/g/a = 4",
                "lang('de')"
            })
    void theResultIsThatOfTheJdk(String xpath) throws Exception {
        byte[] xml =
                "<o><g id='x'><a>1</a><a>2</a><b>7</b></g><g id='y'><a>3</a><b>5</b><a>4</a></g></o>".getBytes(UTF_8);
        Document document =
                DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(new ByteArrayInputStream(xml));

        assertThat(read(xml, xpath))
                .isEqualTo(XPathFactory.newDefaultInstance().newXPath().evaluate(xpath, document));
    }
}

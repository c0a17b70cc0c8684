package io.github.flowablepubsub.reading;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full-payload field in {@code mapping.lists} gets an array, as any other list field does. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FullPayloadListTest {

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            json | [{'id': 1}, {'id': 2}] | [{'id':1},{'id':2}]
            json | [] | []
            json | {'id': 1, 'amount': 5} | [{'id':1,'amount':5}]
            json | 'A-1, A-2' | ['A-1, A-2']
            json | 7 | [7]
            json | null | []
            json | {} | []
            json | `` | []
            raw | `` | []
            xml | <order><id>1</id></order> | [{'id':'1'}]
            raw | A-1 | ['A-1']
            raw | [1, 2] | [1,2]
            """)
    void theWholeBodyIsAnArray(String format, String body, String array) {
        ReaderLab.Channel channel = lab.channel(
                "orders:json:full", "'deserializerType': '" + format + "', 'mapping': {'lists': ['orders']}");

        assertThat(channel.read(body).text()).isEqualTo("{orders=" + array + "}");
    }

    @Test
    void aRequiredListParksABodyThatIsNull() {
        ReaderLab.Channel channel =
                lab.channel("orders:json:full", "'mapping': {'lists': ['orders'], 'required': ['orders']}");

        assertThat(channel.read("null").problem()).contains("orders is null");
    }

    @Test
    void aRawBodyThatIsNoTextIsParked() {
        ReaderLab.Channel channel =
                lab.channel("orders:json:full", "'deserializerType': 'raw', 'mapping': {'lists': ['orders']}");

        assertThat(channel.read(new byte[] {(byte) 0xff, (byte) 0xfe}).problem())
                .contains("not text", "mapping.lists");
    }

    @Test
    void otherFieldsOfTheEventStillSeeTheBodyAsItWasPublished() {
        ReaderLab.Channel channel =
                lab.channel("orders:json:full all:json:full id:long", "'mapping': {'lists': ['orders']}");

        assertThat(channel.read("{'id': 1}").text()).isEqualTo("{orders=[{'id':1}], all={'id':1}, id=1}");
    }
}

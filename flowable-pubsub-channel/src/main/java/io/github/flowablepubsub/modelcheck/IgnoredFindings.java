package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.support.Setting;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parsed value of {@code model-check.ignore}: entries of the form {@code CODE:element} or
 * {@code CODE:definitionKey/element}.
 */
@Internal
public final class IgnoredFindings {

    public static final IgnoredFindings NONE = new IgnoredFindings(Set.of());

    private final Set<String> entries;

    private IgnoredFindings(Set<String> entries) {
        this.entries = entries;
    }

    /**
     * Parses the entries of {@code model-check.ignore}.
     *
     * @throws IllegalArgumentException if an entry has an unknown finding code or no element
     */
    public static IgnoredFindings parse(Collection<String> entries) {
        return new IgnoredFindings(entries.stream().map(IgnoredFindings::parse).collect(Collectors.toSet()));
    }

    private static String parse(String entry) {
        List<String> codes = Stream.of(Code.values()).map(Code::name).toList();
        String[] parts = entry.split(":", 2);
        String code = parts[0].strip();
        String start = Setting.MODEL_CHECK_IGNORE + " has the entry \"" + entry + "\"";
        if (!codes.contains(code)) {
            throw new IllegalArgumentException(start + " with an unknown code. " + Wording.didYouMean(code, codes)
                    + "The codes are " + String.join(", ", codes));
        } else if (parts.length < 2 || parts[1].isBlank()) {
            throw new IllegalArgumentException(
                    start + " without an element. Write " + code + ":ELEMENT, as the finding's log line shows it");
        }
        return code + ":" + parts[1].strip();
    }

    public boolean contains(ModelFinding finding) {
        return contains(finding.code(), finding.definitionKey(), finding.element());
    }

    public boolean contains(Code code, String definitionKey, String element) {
        return entries.contains(code + ":" + element) || entries.contains(code + ":" + definitionKey + "/" + element);
    }
}

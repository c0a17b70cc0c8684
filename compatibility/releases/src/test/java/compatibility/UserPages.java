package compatibility;

import java.io.IOException;
import java.net.URI;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtConstructor;
import javassist.CtMember;
import javassist.CtMethod;

/** The text of a release's README, manual, quick start and tutorial, and of the Java files that they link to. */
final class UserPages {

    private static final Pattern LINK_TO_JAVA = Pattern.compile("]\\(([^):]+\\.java)\\)");

    private final Set<String> constructed;
    private final Set<String> methods;
    private final Set<String> fields;
    private final Set<String> constants;

    UserPages(Release release) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String file : release.files("README.md", "docs", "quick-start", "tutorial")) {
            if (file.matches("(?!docs/contributing/).*\\.(md|java)")) {
                String page = release.read(file);
                text.append(page);
                for (Matcher link = LINK_TO_JAVA.matcher(page); link.find(); ) {
                    text.append(
                            release.read(URI.create(file).resolve(link.group(1)).getPath()));
                }
            }
        }
        constructed = find(text, "new (?:\\w+\\.)*(\\w+)\\(");
        methods = find(text, "[.` ](\\w+)\\(", "::(\\w+)", "`(?:\\w+\\.)?(\\w+)`");
        fields = find(text, "\\b(\\w+\\.[A-Z_]+)\\b", "`(\\w+)`");
        constants = find(text, "\\b([A-Z][A-Z_0-9]+)\\b");
    }

    /** Returns what the first group of each pattern matches in the text. */
    private static Set<String> find(CharSequence text, String... patterns) {
        return Stream.of(patterns)
                .flatMap(pattern -> Pattern.compile(pattern).matcher(text).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a page has this member as code. Compares only names, so one mention of a method counts for all
     * methods of that name.
     */
    boolean show(CtMember member) {
        String type = member.getDeclaringClass().getSimpleName().replaceFirst(".*\\$", "");
        String name = member.getName();
        if (member instanceof CtConstructor) {
            return constructed.contains(type);
        }
        if (member instanceof CtMethod) {
            return methods.contains(name);
        }
        return member.getDeclaringClass().isEnum()
                ? constants.contains(name)
                : fields.contains(name) || fields.contains(type + "." + name);
    }
}

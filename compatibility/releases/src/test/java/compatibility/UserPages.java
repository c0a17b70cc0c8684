package compatibility;

import java.io.IOException;
import java.util.regex.Pattern;
import javassist.CtConstructor;
import javassist.CtMember;
import javassist.CtMethod;

/** The text of a release's README, manual, quick start and tutorial. */
final class UserPages {

    private final StringBuilder text = new StringBuilder();

    UserPages(Release release) throws IOException {
        for (String file : release.files("README.md", "docs", "quick-start", "tutorial")) {
            if (file.matches("(?!docs/contributing/).*\\.(md|java)")) {
                text.append(release.read(file));
            }
        }
    }

    /**
     * Returns whether a page has this member as code. Compares only names, so one mention of a method counts for all
     * methods of that name.
     */
    boolean show(CtMember member) {
        String type = member.getDeclaringClass().getSimpleName().replaceFirst(".*\\$", "");
        String name = Pattern.quote(member.getName());
        if (member instanceof CtConstructor) {
            return has("new (\\w+\\.)*" + type + "\\(");
        }
        if (member instanceof CtMethod) {
            return has("[.` ]" + name + "\\(|::" + name + "\\b|`(\\w+\\.)?" + name + "`");
        }
        boolean constant = member.getDeclaringClass().isEnum();
        return has((constant ? "\\b" : type + "\\.") + name + "\\b|`" + name + "`");
    }

    private boolean has(String regex) {
        return Pattern.compile(regex).matcher(text).find();
    }
}

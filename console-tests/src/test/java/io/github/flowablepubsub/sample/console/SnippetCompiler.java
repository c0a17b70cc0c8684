package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles Java code, such as a block of the manual, against the tests' class path. */
final class SnippetCompiler {

    private SnippetCompiler() {}

    /** Compiles a code block into the folder, and returns the loader of its classes. */
    static URLClassLoader compile(String page, String marker, String imports, Path folder) throws IOException {
        return compile(imports + Manual.block(page, marker), folder);
    }

    /** Compiles the text of {@code Snippet.java} into the folder, and returns the loader of its classes. */
    static URLClassLoader compile(String code, Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("Snippet.java"), code);
        String classPath = System.getProperty("java.class.path");
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, "-d", folder.toString(), source.toString());
        assertThat(status).as("the exit status of javac").isZero();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, SnippetCompiler.class.getClassLoader());
    }
}

/** Tests the console in a browser, against a running application. */
@NullMarked
package io.github.flowablepubsub.sample.console;

import org.jspecify.annotations.NullMarked;

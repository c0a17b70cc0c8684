/** Creates and upgrades the plugin's tables, one node at a time, and refuses a database that is too old. */
@NullMarked
package io.github.flowablepubsub.store.schema;

import org.jspecify.annotations.NullMarked;

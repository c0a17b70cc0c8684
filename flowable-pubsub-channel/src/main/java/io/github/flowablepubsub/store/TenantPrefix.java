package io.github.flowablepubsub.store;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import org.jspecify.annotations.Nullable;

/** The prefix that keeps equal order and deduplication keys of two tenants distinct. */
@Internal
public final class TenantPrefix {

    private TenantPrefix() {}

    /** Returns the prefix of a tenant's keys; empty without a tenant. */
    public static String of(@Nullable String tenantId) {
        return Strings.isNullOrEmpty(tenantId) ? "" : tenantId + "/";
    }
}

package io.github.flowablepubsub.modelcheck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** One engine for all tests of a class. Each test begins without deployments. */
public abstract class SharedShop {

    protected static Shop shop;

    @BeforeAll
    static void startEngine() {
        shop = new Shop();
    }

    @AfterEach
    void undeploy() {
        shop.undeployAll();
    }

    @AfterAll
    static void stopEngine() {
        shop.close();
    }
}

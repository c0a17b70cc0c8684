/** Tests the transactions of Flowable's commands in Spring Boot apps with one or two data sources. */
package io.github.flowablepubsub.starter.transactions;

/** An order process that waits for a Pub/Sub message. */
package com.example.orders;

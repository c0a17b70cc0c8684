package io.github.flowablepubsub.system.paths;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;

/**
 * What happens when, for the orders of one seed. In each round, each order's next message is published.
 *
 * @param deadlines for each deadline, the round before which it passes
 */
record Timetable(List<RandomModel> models, List<Order> orders, List<Integer> deadlines) {

    private static final int MODELS = 5;
    private static final int ORDERS_PER_MODEL = 3;

    record Order(String id, RandomModel model, List<Event> messages) {

        /** Starts the order's instance, given the definition id of each model. */
        void start(ProcessEngine engine, Map<RandomModel, String> definitions) {
            engine.getRuntimeService().startProcessInstanceById(definitions.get(model), id, Map.of("order", id));
        }
    }

    static Timetable of(long seed) {
        // Scrambles the seed, because consecutive seeds would yield nearly equal first numbers.
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<RandomModel> models = IntStream.range(0, MODELS)
                .mapToObj(model -> new RandomModel("s" + seed + "m" + model, random))
                .toList();
        List<Order> orders = new ArrayList<>();
        for (int order = 0; order < MODELS * ORDERS_PER_MODEL; order++) {
            RandomModel model = models.get(order % MODELS);
            orders.add(new Order("s" + seed + "o" + order, model, messages(model, random)));
        }
        int first = 1 + random.nextInt(3);
        return new Timetable(models, orders, List.of(first, first + 1 + random.nextInt(3)));
    }

    /** Keeps a part of the model's sequence, so that not nearly every order is cancelled at its first wait. */
    private static List<Event> messages(RandomModel model, Random random) {
        List<Event> messages = new ArrayList<>(model.events());
        for (int swaps = random.nextInt(messages.size() + 1); swaps > 0; swaps--) {
            Collections.swap(messages, random.nextInt(messages.size()), random.nextInt(messages.size()));
        }
        messages.removeIf(message -> random.nextInt(8) == 0);
        return messages;
    }

    int rounds() {
        int messages =
                orders.stream().mapToInt(order -> order.messages().size()).max().orElseThrow();
        return Math.max(messages, Collections.max(deadlines) + 1);
    }

    /** Returns the names of an order's messages and of the deadlines, by publish time and due date. */
    List<String> timeline(Order order) {
        List<String> timeline = new ArrayList<>();
        for (int round = 0; round < rounds(); round++) {
            if (deadlines.contains(round)) {
                timeline.add("deadline" + deadlines.indexOf(round));
            }
            if (round < order.messages().size()) {
                timeline.add(order.messages().get(round).toString());
            }
        }
        return timeline;
    }
}

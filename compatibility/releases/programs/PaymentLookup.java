import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import java.util.List;
import java.util.Optional;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;

/** A released program that relies on changes in place: it calls neither {@code setVariable} nor {@code saveTask}. */
public class PaymentLookup implements ReceiverLookup {

    private final ProcessEngine engine;

    public PaymentLookup(ProcessEngine engine) {
        this.engine = engine;
    }

    @Override
    @SuppressWarnings("unchecked")
    public Optional<Delivery> find(ReceivedMessage message) {
        String order = (String) message.fields().get("order");
        RuntimeService runtime = engine.getRuntimeService();
        String instance = runtime.createProcessInstanceQuery()
                .processInstanceBusinessKey(order)
                .singleResult()
                .getId();
        List<String> payments = (List<String>) runtime.getVariable(instance, "payments");
        Runnable action = () -> {
            payments.add("paid");
            engine.getTaskService()
                    .createTaskQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .setPriority(90);
        };
        return Optional.of(order.equals("to") ? Delivery.to(instance, action) : Delivery.of(action));
    }
}

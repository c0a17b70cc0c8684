package io.github.flowablepubsub.server.broker;

import com.google.iam.v1.GetIamPolicyRequest;
import com.google.iam.v1.Policy;
import com.google.iam.v1.SetIamPolicyRequest;
import com.google.protobuf.Message;
import io.github.flowablepubsub.server.support.Internal;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Stores the IAM policies of topics and subscriptions, but does not enforce them. */
@Internal
public final class IamService {

    private static final String NAME = "google.iam.v1.IAMPolicy";

    private final Map<String, Policy> policies = new ConcurrentHashMap<>();

    public ServerServiceDefinition definition() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(NAME);
        add(
                service,
                "GetIamPolicy",
                GetIamPolicyRequest.getDefaultInstance(),
                request -> policies.getOrDefault(request.getResource(), Policy.getDefaultInstance()));
        add(service, "SetIamPolicy", SetIamPolicyRequest.getDefaultInstance(), request -> {
            policies.put(request.getResource(), request.getPolicy());
            return request.getPolicy();
        });
        return service.build();
    }

    private static <Q extends Message> void add(
            ServerServiceDefinition.Builder service, String method, Q request, Function<Q, Policy> answer) {
        MethodDescriptor<Q, Policy> descriptor = MethodDescriptor.<Q, Policy>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, method))
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(Policy.getDefaultInstance()))
                .build();
        service.addMethod(descriptor, ServerCalls.asyncUnaryCall((call, response) -> {
            response.onNext(answer.apply(call));
            response.onCompleted();
        }));
    }
}

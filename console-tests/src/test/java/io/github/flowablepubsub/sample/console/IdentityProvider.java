package io.github.flowablepubsub.sample.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** An OpenID Connect provider on loopback. It has only the authorization code flow, and asks for no password. */
final class IdentityProvider implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    private final Map<String, String> idTokensByCode = new ConcurrentHashMap<>();
    private volatile String userClaims = "";

    IdentityProvider() throws IOException, GeneralSecurityException {
        server.createContext("/.well-known/openid-configuration", exchange -> answer(exchange, metadata()));
        server.createContext("/keys", exchange -> answer(exchange, publicKeys()));
        server.createContext("/authorize", this::authorize);
        server.createContext("/token", this::issueTokens);
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /**
     * Sets the user that subsequent logins authenticate as. If no groups are given, the ID token has no {@code groups}
     * claim.
     */
    void signIn(String user, String... groups) {
        String groupsClaim = groups.length == 0 ? "" : ", \"groups\": [\"" + String.join("\", \"", groups) + "\"]";
        userClaims =
                "\"sub\": \"%s\", \"preferred_username\": \"%s\"%s".formatted(UUID.randomUUID(), user, groupsClaim);
    }

    private String metadata() {
        return """
                {"issuer": "%1$s", "authorization_endpoint": "%1$s/authorize", "token_endpoint": "%1$s/token",
                 "jwks_uri": "%1$s/keys", "response_types_supported": ["code"], "subject_types_supported": ["public"],
                 "id_token_signing_alg_values_supported": ["RS256"]}
                """
                .formatted(issuer());
    }

    private String publicKeys() {
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        return "{\"keys\": [{\"kty\": \"RSA\", \"n\": \"%s\", \"e\": \"%s\"}]}"
                .formatted(base64(key.getModulus()), base64(key.getPublicExponent()));
    }

    private void authorize(HttpExchange exchange) throws IOException {
        Map<String, String> request = parameters(exchange.getRequestURI().getRawQuery());
        long now = Instant.now().getEpochSecond();
        String claims = "{\"iss\": \"%s\", \"aud\": \"%s\", \"nonce\": \"%s\", \"iat\": %d, \"exp\": %d, %s}"
                .formatted(issuer(), request.get("client_id"), request.get("nonce"), now, now + 600, userClaims);
        String code = UUID.randomUUID().toString();
        idTokensByCode.put(code, signed(claims));
        String state = URLEncoder.encode(request.get("state"), UTF_8);
        exchange.getResponseHeaders()
                .set("Location", request.get("redirect_uri") + "?code=" + code + "&state=" + state);
        exchange.sendResponseHeaders(302, -1);
        exchange.close();
    }

    private void issueTokens(HttpExchange exchange) throws IOException {
        String code = parameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                .get("code");
        answer(
                exchange,
                "{\"access_token\": \"unused\", \"token_type\": \"Bearer\", \"id_token\": \"%s\"}"
                        .formatted(idTokensByCode.remove(code)));
    }

    private String signed(String claims) {
        String content = base64("{\"alg\": \"RS256\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(keys.getPrivate());
            signature.update(content.getBytes(UTF_8));
            return content + "." + base64(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, String> parameters(String query) {
        return Arrays.stream(query.split("&"))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
    }

    /** Encodes a number as Base64url without a leading sign byte, as a JSON Web Key requires. */
    private static String base64(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return base64(Arrays.copyOfRange(bytes, bytes[0] == 0 ? 1 : 0, bytes.length));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static void answer(HttpExchange exchange, String json) throws IOException {
        byte[] body = json.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

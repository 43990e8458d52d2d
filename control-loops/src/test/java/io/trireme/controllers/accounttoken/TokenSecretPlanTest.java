package io.trireme.controllers.accounttoken;

import static io.trireme.controllers.accounttoken.TestSecrets.account;
import static io.trireme.controllers.accounttoken.TestSecrets.text;
import static io.trireme.controllers.accounttoken.TestSecrets.tokenSecret;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.trireme.controllers.Words;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

class TokenSecretPlanTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "secrets.txt", delimiter = '|')
    void secretGetsWhatItLacks(String name, String before, String after) {
        var secret = new SecretBuilder(tokenSecret("t", "robot"));
        Words.pairs(before)
                .forEach((field, text) ->
                        secret.addToData(
                                field, Base64.getEncoder().encodeToString(text.getBytes(UTF_8))));

        Optional<Secret> filled = plan(secret.build());

        assertEquals(
                Optional.ofNullable(after).map(Words::pairs),
                filled.map(TokenSecretPlanTest::texts),
                name);
    }

    @Test
    void filledSecretNamesItsVeryAccountAndIsNotFilledAgain() {
        Secret filled = plan(tokenSecret("t", "robot")).orElseThrow();

        assertEquals(
                "robot-uid",
                filled.getMetadata().getAnnotations().get("kubernetes.io/service-account.uid"));
        assertEquals(Optional.empty(), plan(filled));
    }

    private static Optional<Secret> plan(Secret secret) {
        return TokenSecretPlan.filled(
                secret,
                account("robot"),
                "PEM",
                (account, name) -> account.getMetadata().getName() + "-in-" + name);
    }

    private static Map<String, String> texts(Secret secret) {
        return secret.getData().keySet().stream()
                .collect(Collectors.toMap(field -> field, field -> text(secret, field)));
    }
}

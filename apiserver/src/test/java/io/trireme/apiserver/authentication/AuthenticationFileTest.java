package io.trireme.apiserver.authentication;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class AuthenticationFileTest {
    private static final String ISSUER = "issuer: {url: 'https://a.test', audiences: [k]}";
    private static final String MAPPINGS = "claimMappings: {username: {claim: sub, prefix: ''}}";

    private static AuthenticationFile parse(String fields) {
        return AuthenticationFile.parse(
                MockIssuer.configuration(
                                fields.replace("ISSUER", ISSUER).replace("MAPPINGS", MAPPINGS))
                        .getBytes(UTF_8),
                List.of("https://own.test"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    jwts: [] | unknown field "jwts"
                    jwt: {} | jwt: Invalid value: must be a list
                    jwt: [{MAPPINGS}] | jwt[0].issuer.url: Required value
                    jwt: [{ISSUER}] | jwt[0].claimMappings.username: Required value
                    jwt: [{ISSUER, MAPPINGS}, {ISSUER, MAPPINGS}] | jwt[1].issuer.url: Duplicate value
                    jwt: [{issuer: {url: 'http://a.test'}}] | URL scheme must be https
                    jwt: [{issuer: {url: 'https://a.test?x'}}] | URL must not contain a query
                    jwt: [{issuer: {url: 'https://own.test'}}] | must not overlap with disallowed issuers
                    jwt: [{issuer: {url: 'https://a.test', certificateAuthority: x}}] | no certificate in PEM
                    jwt: [{issuer: {url: 'https://a.test'}}] | jwt[0].issuer.audiences: Required value
                    jwt: [{issuer: {url: 'https://a.test', audiences: [a, b]}}] | must be MatchAny
                    jwt: [{ISSUER, claimMappings: {username: {claim: sub}}}] | prefix is required
                    jwt: [{ISSUER, claimMappings: {username: {claim: a, expression: b}}}] | can't both be set
                    jwt: [{ISSUER, claimMappings: {username: {expression: user.uid}}}] | compilation failed
                    jwt: [{ISSUER, claimMappings: {username: {expression: claims.email}}}] | email_verified must be used
                    jwt: [{ISSUER, claimMappings: {extra: [{key: a.k8s.io/b, valueExpression: '1'}]}}] | reserved
                    jwt: [{ISSUER, claimMappings: {extra: [{key: b, valueExpression: '1'}]}}] | domain-prefixed
                    jwt: [{ISSUER, MAPPINGS, claimValidationRules: [{}]}] | claim or expression is required
                    jwt: [{ISSUER, MAPPINGS, claimValidationRules: [{claim: a, expression: 'true'}]}] | can't both be set
                    jwt: [{ISSUER, MAPPINGS, userValidationRules: [{expression: user.uid}]}] | must evaluate to bool
                    anonymous: {conditions: [{path: /livez}]} | enabled should be set to true
                    """)
    void invalidFileIsRejected(String fields, String message) {
        String found =
                assertThrows(IllegalArgumentException.class, () -> parse(fields)).getMessage();
        assertTrue(found.contains(message), found);
    }

    @Test
    void anonymousAccessFollowsItsConditions() {
        var some = parse("anonymous: {enabled: true, conditions: [{path: /livez}]}").anonymous();

        assertTrue(some.allows("/livez"));
        assertFalse(some.allows("/livez/ping"));
        assertTrue(parse("").anonymous().allows("/api"));
        assertFalse(parse("anonymous: {enabled: false}").anonymous().allows("/livez"));
    }
}

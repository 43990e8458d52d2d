package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;

import io.trireme.common.pem.Pem;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ArchiveUrl;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The client for an S3 URL. The SDK's default chains end at the instance metadata service, so the
 * region, the defaults mode and the credentials are always set here.
 */
final class S3Clients {
    private S3Clients() {}

    static S3Client create(ArchiveUrl.S3 url) throws IOException {
        Optional<URI> endpoint =
                url.findOption("endpoint")
                        .or(() -> findVariable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"))
                        .map(URI::create);
        Optional<String> ca = url.findOption("ca").or(() -> findVariable("AWS_CA_BUNDLE"));
        var connections =
                new S3Connections(
                        System.getenv(),
                        ca.isPresent() ? Optional.of(trust(ca.get())) : Optional.empty());
        var client =
                S3Client.builder()
                        .httpClient(UrlConnectionHttpClient.create(connections))
                        // The JDK drops the body of a response that rejects a 100-continue.
                        .serviceConfiguration(s3 -> s3.expectContinueEnabled(false))
                        .defaultsMode(DefaultsMode.LEGACY)
                        .region(
                                Region.of(
                                        url.findOption("region")
                                                .or(() ->
                                                        findVariable(
                                                                "AWS_REGION", "AWS_DEFAULT_REGION"))
                                                .orElse("us-east-1")))
                        .crossRegionAccessEnabled(endpoint.isEmpty())
                        .credentialsProvider(() -> credentials(url))
                        // The files are authenticated already, and many servers reject trailing
                        // checksums.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        endpoint.ifPresent(address -> client.endpointOverride(address).forcePathStyle(true));
        if (url.findOption("instance-metadata").equals(Optional.of("true"))) {
            client.credentialsProvider(
                    AwsCredentialsProviderChain.of(
                            ContainerCredentialsProvider.builder().build(),
                            InstanceProfileCredentialsProvider.create()));
        }
        return client.build();
    }

    /** Reads them for each request, so that a replaced file takes effect. */
    private static AwsCredentials credentials(ArchiveUrl.S3 url) {
        if (url.findOption("credentials").isEmpty()
                && url.findOption("profile").isEmpty()
                && findVariable("AWS_ACCESS_KEY_ID").isPresent()) {
            return EnvironmentVariableCredentialsProvider.create().resolveCredentials();
        }
        Path file =
                url.findOption("credentials")
                        .or(() -> findVariable("AWS_SHARED_CREDENTIALS_FILE"))
                        .map(Path::of)
                        .orElseGet(() ->
                                Path.of(System.getProperty("user.home"), ".aws", "credentials"));
        String name =
                url.findOption("profile").or(() -> findVariable("AWS_PROFILE")).orElse("default");
        Map<String, String> profile = readProfile(file, name);
        String id = profile.get("aws_access_key_id");
        String secret = profile.get("aws_secret_access_key");
        if (id == null || id.isEmpty() || secret == null || secret.isEmpty()) {
            throw SdkClientException.create(
                    "%s needs aws_access_key_id and aws_secret_access_key under [%s]"
                            .formatted(file, name));
        }
        String token = profile.get("aws_session_token");
        return token == null || token.isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, token);
    }

    private static Map<String, String> readProfile(Path file, String name) {
        try {
            // Text that was copied from a web page has no-break and zero-width spaces.
            byte[] text =
                    TextFiles.read(file)
                            .replaceAll("\\p{Cf}", "")
                            .replaceAll("\\p{Zs}", " ")
                            .getBytes(UTF_8);
            return ProfileFile.builder()
                    .type(ProfileFile.Type.CREDENTIALS)
                    .content(new ByteArrayInputStream(text))
                    .build()
                    .profile(name)
                    .map(found -> Maps.transformValues(found.properties(), S3Clients::unquoted))
                    .orElse(Map.of());
        } catch (IOException e) {
            throw SdkClientException.create(
                    "no credentials: cannot read %s; name a file with ?credentials=FILE, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add ?instance-metadata=true"
                            .formatted(file),
                    e);
        } catch (IllegalArgumentException | IllegalStateException _) {
            // The parser's message could quote a secret.
            throw SdkClientException.create(file + " is not an AWS credentials file");
        }
    }

    /** Removes a pair of plain or typographic quotes. */
    private static String unquoted(String value) {
        return value.matches("\".*\"|'.*'|\\p{Pi}.*\\p{Pf}")
                ? value.substring(1, value.length() - 1).strip()
                : value;
    }

    private static SSLSocketFactory trust(String file) throws IOException {
        try {
            var certificates =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(
                                    new ByteArrayInputStream(
                                            Pem.readText(Path.of(file)).getBytes(UTF_8)));
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (var certificate : certificates) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException | IndexOutOfBoundsException e) {
            // The JDK throws the last for an empty Ed25519 key.
            throw new IOException(
                    "cannot read the bucket's CA certificates from " + file + ": " + e, e);
        }
    }

    /** The first of these environment variables that is set. */
    private static Optional<String> findVariable(String... names) {
        return Stream.of(names)
                .map(System::getenv)
                .filter(value -> value != null && !value.isBlank())
                .map(String::strip)
                .findFirst();
    }
}

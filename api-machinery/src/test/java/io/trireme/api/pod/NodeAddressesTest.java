package io.trireme.api.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.NodeAddress;
import io.trireme.api.names.IpAddress;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

final class NodeAddressesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                       | ExternalIP=192.0.2.1 InternalIP=10.0.0.1     | 10.0.0.1
                    ''                       | Hostname=n ExternalIP=192.0.2.1              | 192.0.2.1
                    192.0.2.1                | InternalIP=10.0.0.1 ExternalIP=192.0.2.1     | 192.0.2.1 10.0.0.1
                    192.0.2.1                | ExternalIP=2001:db8::1 ExternalIP=192.0.2.1  | 192.0.2.1
                    '10.0.0.1,2001:db8:0::1' | InternalIP=10.0.0.1 ExternalIP=2001:db8::1   | 10.0.0.1 2001:db8::1
                    '192.0.2.9,n'            | Hostname=192.0.2.9 InternalIP=10.0.0.1       | 10.0.0.1
                    """)
    void agentsOwnAddressComesFirstIfTheStatusListsIt(
            String annotation, String status, String expected) {
        List<NodeAddress> listed =
                Stream.of(status.split(" "))
                        .map(one -> one.split("=", 2))
                        .map(parts -> new NodeAddress(parts[1], parts[0]))
                        .toList();

        List<IpAddress> preferred = new NodeAddresses(annotation, listed).preferred();

        assertEquals(
                List.of(expected.split(" ")),
                preferred.stream().map(IpAddress::canonical).toList());
    }
}

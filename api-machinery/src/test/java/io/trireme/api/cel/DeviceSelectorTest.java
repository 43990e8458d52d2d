package io.trireme.api.cel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Optional;

class DeviceSelectorTest {
    private static final JsonNode DEVICE =
            JsonMapper.shared()
                    .readTree(
                            """
                            {"attributes": {"model": {"string": "a100"}, "x.io/cores": {"int": 8}, "ecc": {"bool": true},
                                            "firmware": {"version": "1.2.3"}},
                             "capacity": {"memory": {"value": "80Gi"}}}\
                            """);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device.driver == 'd.io' && !device.allowMultipleAllocations",
                "device.attributes['d.io'].ecc",
                "device.attributes['x.io'].cores + 1 == 9",
                "device.attributes['d.io'].model.lowerAscii().matches('^a[0-9]+$')",
                "device.attributes['d.io'].model in ['a100', 'h100']",
                "device.attributes['d.io'].firmware.isGreaterThan(semver('1.2.0'))",
                "device.attributes['d.io'].firmware.compareTo(semver('1.2.3')) == 0",
                "device.capacity['d.io'].memory.compareTo(quantity('40Gi')) > 0",
                "device.capacity['d.io'].memory == quantity('81920Mi')",
                "!has(device.attributes['unknown.io'].model)",
                "device.attributes['unknown.io'].?model.orValue('') == ''",
                "'x.io' in device.attributes && !('unknown.io' in device.attributes)",
                "cel.bind(a, device.attributes['d.io'], a.ecc && a.model.startsWith('a'))",
                "device.attributes.exists(d, device.attributes[d].exists(n, n.contains('core')))"
            })
    void selectorIsAcceptedAndMatches(String text) {
        var selector = DeviceSelector.compile(text);

        assertFalse(selector.isTooComplex());
        var result = selector.evaluate("d.io", DEVICE, 1000);
        assertTrue(result.matches(), result::toString);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "device.attributes['d.io'].cores == 8 | 100 | no such key: cores",
                "device.attributes['d.io'].model | 100 | CEL result of type string is not a bool",
                "[1, 2, 3].all(x, x > 0) | 5 | operation cancelled: actual cost limit exceeded"
            })
    void failureIsReported(String text, long limit, String error) {
        assertEquals(
                Optional.of(error),
                DeviceSelector.compile(text).evaluate("d.io", DEVICE, limit).error());
    }
}

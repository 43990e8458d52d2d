package io.trireme.api.fuzz;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A test class with fuzz targets. It checks only their seeds, unless {@code -Dfuzz.seconds} is set.
 * The nightly run selects the classes whose names end with {@code ParserFuzzTest}.
 */
public interface FuzzSuite {
    /**
     * @param directory for parsers that read files
     */
    List<FuzzTarget> targets(Path directory) throws Exception;

    @TestFactory
    default Stream<DynamicTest> parsersKeepTheirContracts(@TempDir Path directory)
            throws Exception {
        List<FuzzTarget> targets = targets(directory);
        Stream<DynamicTest> seeds =
                targets.stream().map(target -> dynamicTest(target.name(), target::checkSeeds));
        Stream<DynamicTest> fuzzing =
                Stream.ofNullable(Integer.getInteger("fuzz.seconds"))
                        .map(seconds ->
                                dynamicTest(
                                        "Jazzer",
                                        () -> Fuzzer.run(getClass(), targets, directory, seconds)));
        return Stream.concat(seeds, fuzzing);
    }
}

package io.trireme.apiserver.metrics;

import java.util.List;
import java.util.Locale;

/** The Kubernetes version that this build implements, and {@code kubernetes_build_info}. */
public final class BuildInfo implements MetricSource {
    public static final String MAJOR = "1";
    public static final String MINOR = "36";
    public static final String GIT_VERSION = "v1.36.2+trireme";
    public static final String BUILD_DATE = "1970-01-01T00:00:00Z";
    public static final String RUNTIME = "java" + Runtime.version().feature();
    public static final String COMPILER = "javac";
    public static final String PLATFORM =
            System.getProperty("os.name", "").toLowerCase(Locale.ROOT)
                    + "/"
                    + System.getProperty("os.arch", "").replace("aarch64", "arm64");

    private static final String NAME = "kubernetes_build_info";

    @Override
    public void print(PrometheusText text) {
        text.head(NAME, "Always 1; the labels give the version.", "gauge");
        text.sample(
                NAME,
                List.of(
                        "major",
                        "minor",
                        "git_version",
                        "platform",
                        "build_date",
                        "go_version",
                        "compiler"),
                List.of(MAJOR, MINOR, GIT_VERSION, PLATFORM, BUILD_DATE, RUNTIME, COMPILER),
                1);
    }
}

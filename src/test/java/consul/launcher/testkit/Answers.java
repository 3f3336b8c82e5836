package consul.launcher.testkit;

import consul.launcher.agent.api.ApiAnswer;

/// For tests that expect a request to succeed.
public final class Answers {

    private Answers() {}

    public static <T> T value(ApiAnswer<T> answer) {
        return switch (answer) {
            case ApiAnswer.Ok(T value) -> value;
            case ApiAnswer.Failed<T> failure -> throw new AssertionError(failure.describe());
        };
    }
}

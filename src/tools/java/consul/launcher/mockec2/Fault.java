package consul.launcher.mockec2;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// A fault of the calls that it matches.
///
/// @param api `token`, `imds`, `ecs`, `ec2`, `autoscaling` or `any`
/// @param left how many more calls it is for; negative for all
/// @param delayMillis how long the call waits first
/// @param hang whether the call is never answered
/// @param answer what is answered instead of the truth
record Fault(String api, AtomicInteger left, int delayMillis, boolean hang, Optional<Answer> answer) {

    static Fault of(Attributes given) {
        String api = given.take("api", "any");
        String code = given.take("code", "");
        int status = Integer.parseInt(given.take("status", "0"));
        Optional<Answer> answer = Optional.empty();
        if (!code.isEmpty() && api.equals("autoscaling")) {
            answer = Optional.of(AutoScalingGroup.error(code, "injected"));
        } else if (!code.isEmpty()) {
            answer = Optional.of(QueryApi.error(code, "injected"));
        } else if (status != 0) {
            answer = Optional.of(Answer.page(status));
        }
        Fault fault = new Fault(
                api,
                new AtomicInteger(Integer.parseInt(given.take("times", "1"))),
                Integer.parseInt(given.take("delay", "0")),
                given.take("hang", "false").equals("true"),
                answer);
        given.expectNothingLeft();
        return fault;
    }

    /// Whether it is for this call, which uses it up.
    boolean take(Api called) {
        if (!api.equals("any") && !api.equalsIgnoreCase(called.name())) {
            return false;
        }
        int before = left.getAndUpdate(times -> times > 0 ? times - 1 : times);
        return before != 0;
    }
}

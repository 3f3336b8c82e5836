package consul.launcher.contract;

import consul.launcher.testkit.Command;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/// For test classes that need something which only root can provide. Without it they are skipped, or fail, as those
/// with [NeedsRoot] do.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Needs.Condition.class)
public @interface Needs {

    /// The right to create user namespaces.
    String NAMESPACES = "user namespaces";

    /// [#NAMESPACES], or programs and Python modules by their names among the packages of `bin/test`.
    String[] value();

    /// Decides before each class that is annotated.
    final class Condition implements ExecutionCondition {

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            if (context.getTestMethod().isPresent()) {
                return ConditionEvaluationResult.enabled("decided for the class");
            }
            List<String> missing = context.getTestClass().map(type -> type.getAnnotation(Needs.class)).stream()
                    .flatMap(needs -> Stream.of(needs.value()))
                    .filter(need -> !isAvailable(need))
                    .toList();
            if (missing.isEmpty()) {
                return ConditionEvaluationResult.enabled("nothing is missing");
            }
            return NeedsRoot.Condition.skipFor(String.join(" and ", missing), context);
        }

        /// Asks as `bin/test` does, so that it announces the same tests.
        private static boolean isAvailable(String need) {
            String question = need.equals(NAMESPACES) ? "bin/lib/apart true" : ". bin/lib/common.sh; has " + need;
            return Command.of("bash", "-c", question).run().exitCode() == 0;
        }
    }
}

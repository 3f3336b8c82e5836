package consul.launcher.drill.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A step names methods in strings. After a rename, only a long drill would show that it is never reached.
final class FaultStepTest {

    /// The product's methods that the [BreakpointAgent] can stop at: those with a body, in top-level classes.
    private static final Set<String> METHODS = new ClassFileImporter()
                    .withImportOption(location -> !location.contains("/test-classes/"))
                    .importPackages("consul.launcher")
                    .stream()
                    .filter(type -> type.isTopLevelClass())
                    .flatMap(type -> type.getMethods().stream())
                    .filter(method -> !method.getModifiers().contains(JavaModifier.ABSTRACT))
                    .map(method -> method.getOwner().getSimpleName() + "." + method.getName())
                    .collect(Collectors.toSet());

    @ParameterizedTest
    @EnumSource
    void namesOnlyMethodsOfTheProduct(FaultStep step) {
        for (String method : step.methods()) {
            assertTrue(METHODS.contains(method), method);
        }
    }
}

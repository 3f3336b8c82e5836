package consul.launcher.common.variable;

import java.util.Optional;

/// One thing that is wrong, and what to do about it. Printed as one line.
///
/// @param variable the variable that has the wrong value, and so the part of the settings; empty for other problems
public record Problem(String what, String remedy, Optional<Variable<?>> variable) {

    public Problem(String what, String remedy) {
        this(what, remedy, Optional.empty());
    }

    /// The same problem, whose remedy also says what applies until it is corrected.
    public Problem untilThen(String effect) {
        return new Problem(what, remedy + "; until then " + effect, variable);
    }

    public String line() {
        return what + ": " + remedy;
    }
}

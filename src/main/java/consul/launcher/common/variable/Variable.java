package consul.launcher.common.variable;

import consul.launcher.common.log.SecretMasker;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The declaration of an environment variable. [Variables] has all of them. Printed as its name.
///
/// @param part a wrong value only stops a command that uses this part
/// @param defaultText the default as a user would write it; empty if there is none
/// @param isSecret whether the value may hold a secret, so that no message may quote it unmasked
/// @param hasFileForm whether `NAME_FILE` may name a file that holds the value
/// @param remedy what to do about a wrong value
/// @param ifWrong what a wrong value does. If it is empty, that follows from the part
/// @param users the agents on which it has an effect
public record Variable<T>(
        String name,
        ValueType<T> type,
        Part part,
        String defaultText,
        boolean isSecret,
        boolean hasFileForm,
        String remedy,
        Optional<IfWrong> ifWrong,
        Users users) {

    private static final int MAX_SHOWN = 300;

    /// @param effect what applies until the value is corrected, if the agent starts
    public record IfWrong(boolean endsStart, String effect) {}

    public enum Users {
        ALL,
        SERVERS,
        CLIENTS
    }

    public boolean wrongValueEndsStart() {
        return ifWrong.filter(IfWrong::endsStart).isPresent();
    }

    /// The variable `NAME_FILE`.
    ///
    /// @throws IllegalStateException if this variable has no such form
    public Variable<Path> fileForm() {
        if (!hasFileForm) {
            throw new IllegalStateException(name + " has no _FILE form");
        }
        return new Builder<>(name + "_FILE", ValueType.PATH, part)
                .remedy("mount the secret there, readable for the user that the container starts with")
                .build();
    }

    /// The value that applies if the variable is unset or wrong.
    ///
    /// @throws IllegalStateException if none is declared
    public T defaultValue() {
        return type.read(this, defaultText)
                .value()
                .orElseThrow(() -> new IllegalStateException(name + " has no default"));
    }

    public Origin origin() {
        return Origin.variable(name);
    }

    /// A problem of this variable, with the declared remedy.
    ///
    /// @param what continues a sentence that begins with the name: `is empty`
    public Problem problem(String what) {
        return problem(what, remedy);
    }

    /// A problem of this variable that needs another remedy than the declared one.
    public Problem problem(String what, String otherRemedy) {
        return new Problem(name + " " + what, otherRemedy, Optional.of(this));
    }

    /// The problem of a text that is no value of this variable. Quotes the text unless it is secret.
    public Problem wrongValue(String text) {
        if (isSecret) {
            return problem("has a value that can't be used");
        }
        if (text.length() > MAX_SHOWN) {
            return problem("has a value of " + text.length() + " characters that can't be used");
        }
        return problem("is '" + SecretMasker.url(text) + "'");
    }

    /// The name identifies a variable.
    @Override
    public boolean equals(Object other) {
        return other instanceof Variable<?> variable && name.equals(variable.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }

    public static final class Builder<T> {
        private final String name;
        private final ValueType<T> type;
        private final Part part;
        private String defaultText = "";
        private boolean isSecret;
        private boolean hasFileForm;
        private String remedy;
        private Optional<IfWrong> ifWrong = Optional.empty();
        private Users users = Users.ALL;

        public Builder(String name, ValueType<T> type, Part part) {
            this.name = name;
            this.type = type;
            this.part = part;
            this.remedy = "set it to " + type.description();
        }

        public Builder<T> byDefault(String text) {
            defaultText = text;
            return this;
        }

        public Builder<T> secret() {
            isSecret = true;
            return this;
        }

        public Builder<T> withFileForm() {
            hasFileForm = true;
            return this;
        }

        /// Replaces the usual remedy, which is "set it to" and the type's description.
        public Builder<T> remedy(String text) {
            remedy = text;
            return this;
        }

        /// For a variable that the agent's role, identity, directories, mode or join depend on.
        public Builder<T> ifWrongEndStart() {
            ifWrong = Optional.of(new IfWrong(true, ""));
            return this;
        }

        /// @param effect follows "until then" in the warning
        public Builder<T> ifWrong(String effect) {
            ifWrong = Optional.of(new IfWrong(false, effect));
            return this;
        }

        public Builder<T> onlyFor(Users role) {
            users = role;
            return this;
        }

        /// Ends the declaration, and enters the variable and its `_FILE` form into a table by name.
        public Variable<T> addTo(Map<String, Variable<?>> table) {
            Variable<T> variable = build();
            table.put(name, variable);
            if (hasFileForm) {
                Variable<Path> file = variable.fileForm();
                table.put(file.name(), file);
            }
            return variable;
        }

        private Variable<T> build() {
            return new Variable<>(name, type, part, defaultText, isSecret, hasFileForm, remedy, ifWrong, users);
        }
    }
}

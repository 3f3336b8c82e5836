package consul.launcher.drill.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The values of all runs. Any thread may add to them.
final class Results {

    private record Value(Contender contender, Figure figure, double number) {}

    private final List<Value> all = new ArrayList<>();

    synchronized void add(Contender contender, Figure figure, double number) {
        all.add(new Value(contender, figure, number));
    }

    private synchronized List<Double> sorted(Contender contender, Figure figure) {
        return all.stream()
                .filter(value -> value.contender() == contender && value.figure() == figure)
                .map(Value::number)
                .sorted()
                .toList();
    }

    double lowest(Contender contender, Figure figure) {
        return sorted(contender, figure).getFirst();
    }

    double median(Contender contender, Figure figure) {
        List<Double> values = sorted(contender, figure);
        return values.get(values.size() / 2);
    }

    double highest(Contender contender, Figure figure) {
        return sorted(contender, figure).getLast();
    }

    /// The script's median with the settings that are best for this figure.
    double bestOfScript(Figure figure) {
        return Stream.of(Contender.values())
                .filter(contender -> contender != Contender.LAUNCHER)
                .mapToDouble(contender -> median(contender, figure))
                .min()
                .orElseThrow();
    }

    /// The median, with the range if the runs differ.
    String cell(Contender contender, Figure figure) {
        String lowest = figure.format(lowest(contender, figure));
        String highest = figure.format(highest(contender, figure));
        String range = lowest.equals(highest) ? "" : " (" + lowest + "–" + highest + ")";
        return figure.format(median(contender, figure)) + range;
    }

    /// The table of docs/internals/figures.md.
    String table() {
        List<Contender> columns = List.of(Contender.values());
        var table = new StringBuilder(row("event", "figure", columns.stream().map(Contender::label)));
        table.append("|---".repeat(columns.size() + 2)).append("|\n");
        String previous = "";
        for (Figure figure : measured()) {
            String event = figure.event().equals(previous) ? "" : figure.event();
            table.append(row(event, figure.label(), columns.stream().map(column -> cell(column, figure))));
            previous = figure.event();
        }
        return table.toString();
    }

    private synchronized List<Figure> measured() {
        return all.stream().map(Value::figure).distinct().sorted().toList();
    }

    private static String row(String event, String figure, Stream<String> cells) {
        return Stream.concat(Stream.of(event, figure), cells).collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}

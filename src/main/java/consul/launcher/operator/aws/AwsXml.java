package consul.launcher.operator.aws;

import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// Reads XML that no client of the SDK reads: EC2's answers, and the parts of others that the SDK ignores.
final class AwsXml {

    /// The documented answers are about ten deep.
    private static final int MAX_DEPTH = 40;

    /// Gets the elements of a document, each when it ends.
    interface Elements {

        /// @param path names from the root, `/Response/RequestID` for example
        /// @param text stripped; empty if the element has elements inside
        void end(String path, String text) throws XMLStreamException;
    }

    private AwsXml() {}

    /// The texts of a flat document, such as an error, by the names of their elements.
    static Map<String, String> textsByName(String document) throws XMLStreamException {
        Map<String, String> texts = new HashMap<>();
        read(document, (path, text) -> texts.put(path.substring(path.lastIndexOf('/') + 1), text));
        return texts;
    }

    /// @throws XMLStreamException if the document is not well-formed, or deeper than any of AWS
    static void read(String document, Elements elements) throws XMLStreamException {
        // The JDK's own: another implementation on the class path could have other defaults.
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty("jdk.xml.maxElementDepth", MAX_DEPTH);
        XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(document));
        StringBuilder path = new StringBuilder();
        StringBuilder text = new StringBuilder();
        while (xml.hasNext()) {
            switch (xml.next()) {
                case XMLStreamConstants.START_ELEMENT -> {
                    path.append('/').append(xml.getLocalName());
                    text.setLength(0);
                }
                case XMLStreamConstants.END_ELEMENT -> {
                    elements.end(path.toString(), text.toString().strip());
                    path.setLength(path.lastIndexOf("/"));
                    text.setLength(0);
                }
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA -> text.append(xml.getText());
                case XMLStreamConstants.DTD ->
                    throw new XMLStreamException("it has a document type, which AWS never sends");
                default -> {}
            }
        }
    }
}

// See README.md.  Another third argument becomes the options of the URL.
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Scanner;

public class Client {
    static String run(Connection connection, String[] words) throws SQLException {
        connection.setAutoCommit(words[0].equals("auto"));
        try (var statement = connection.prepareStatement(words[2])) {
            statement.setLong(1, Long.parseLong(words[1]));
            var rows = statement.executeQuery();
            rows.next();
            String value = rows.getString(1);
            if (!connection.getAutoCommit()) connection.commit();
            return value;
        }
    }

    public static void main(String[] args) throws SQLException {
        String options = args.length > 2 ? args[2].replace("unprepared", "prepareThreshold=0") : "";
        String url = "jdbc:postgresql://" + args[0] + ":" + args[1] + "/postgres?" + options;
        Connection connection = null;

        for (var input = new Scanner(System.in); input.hasNextLine();) {
            String[] words = input.nextLine().split("\\|");
            try {
                if (connection == null) connection = DriverManager.getConnection(url, "writer", "secret");
                System.out.println(run(connection, words));
            } catch (SQLException error) {
                if (connection != null) connection.close();
                connection = null;
                System.out.println("error: " + error.getMessage().replace('\n', ' '));
            }
        }
    }
}

<?php
// See README.md.
$options = isset($argv[3]) ? [PDO::PGSQL_ATTR_DISABLE_PREPARES => true] : [];
$connection = null;

function ask(PDO $connection, string $sql, string $number) {
    $statement = $connection->prepare($sql);
    $statement->execute([$number]);
    return $statement->fetchColumn();
}

while ($line = fgets(STDIN)) {
    [$kind, $number, $sql] = explode("|", trim($line));
    try {
        $connection ??= new PDO("pgsql:host=$argv[1];port=$argv[2];dbname=postgres", "writer", "secret", $options);
        if ($kind != "auto") $connection->beginTransaction();
        $value = ask($connection, $sql, $number);
        if ($kind != "auto") $connection->commit();
        echo "$value\n";
    } catch (PDOException $error) {
        echo "error: ", strtr($error->getMessage(), "\n", " "), "\n";
        $connection = $error = null;
    }
}

<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.fci</groupId>
  <artifactId>errorprone</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>What scripts/lib/faults runs. Apart from the modules, because it needs other versions of their libraries.</description>

  <dependencies>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>2.54.0</version></dependency>
  </dependencies>
</project>

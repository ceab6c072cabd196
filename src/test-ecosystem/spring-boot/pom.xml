<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>io.submarine</groupId>
		<artifactId>submarine-cluster-ecosystem-tests</artifactId>
		<version>0.1.0-SNAPSHOT</version>
	</parent>

	<artifactId>submarine-cluster-spring-boot-tests</artifactId>
	<name>Submarine Cluster with Other Spring Boot Versions</name>
	<description>Tests the starter with the version in -Dtests.spring-boot, or else with the newest and the oldest supported version</description>

	<properties>
		<!-- The newest supported version. The nightly workflow lists all versions. -->
		<tests.spring-boot>4.2.1</tests.spring-boot>
		<spring-boot.version>${tests.spring-boot}</spring-boot.version>
	</properties>

	<dependencies>
		<dependency>
			<groupId>com.bucket4j</groupId>
			<artifactId>bucket4j_jdk17-core</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.tngtech.archunit</groupId>
			<artifactId>archunit</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.zaxxer</groupId>
			<artifactId>HikariCP</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-jdbc</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-sql</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-session</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- For the linkage test of the notifications and warnings of PostgreSQL's driver. -->
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- For the linkage test of the support for Spring Session JDBC. -->
		<dependency>
			<groupId>org.springframework.session</groupId>
			<artifactId>spring-session-jdbc</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- For the linkage test of the shared caches and the STOMP bridge. -->
		<dependency>
			<groupId>org.springframework</groupId>
			<artifactId>spring-context-support</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>com.github.ben-manes.caffeine</groupId>
			<artifactId>caffeine</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework</groupId>
			<artifactId>spring-messaging</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework</groupId>
			<artifactId>spring-websocket</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- For PrivateMembersTests. Without Spring Boot's security module, these jars do not secure the other tests. -->
		<dependency>
			<groupId>org.springframework.security</groupId>
			<artifactId>spring-security-config</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.security</groupId>
			<artifactId>spring-security-oauth2-client</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.security</groupId>
			<artifactId>spring-security-oauth2-jose</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework</groupId>
			<artifactId>spring-webflux</artifactId>
			<scope>test</scope>
		</dependency>
		<!-- These let the tests verify that the optional JPA support links against each version. -->
		<dependency>
			<groupId>org.springframework</groupId>
			<artifactId>spring-orm</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.hibernate.orm</groupId>
			<artifactId>hibernate-core</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<reportNameSuffix>${tests.spring-boot}</reportNameSuffix>
					<systemPropertyVariables>
						<tests.spring-boot>${tests.spring-boot}</tests.spring-boot>
					</systemPropertyVariables>
				</configuration>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- The oldest Spring Boot version is tested together with the oldest supported version of protobuf. -->
			<id>oldest-libraries</id>
			<activation>
				<property>
					<name>tests.spring-boot</name>
					<value>4.0.0</value>
				</property>
			</activation>
			<dependencyManagement>
				<dependencies>
					<dependency>
						<groupId>com.google.protobuf</groupId>
						<artifactId>protobuf-java</artifactId>
						<version>${oldest-protobuf.version}</version>
					</dependency>
				</dependencies>
			</dependencyManagement>
		</profile>
		<profile>
			<!-- A module has only one set of dependency versions in a build, so a nested build repeats the tests with the
			     oldest version. -->
			<id>repeat-with-oldest</id>
			<activation>
				<property>
					<name>!tests.spring-boot</name>
				</property>
			</activation>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-invoker-plugin</artifactId>
						<version>3.11.0</version>
						<configuration>
							<!-- The nested build finds the starter in a separate repository, so that "mvn verify" does not replace
							     a snapshot that you have installed. That repository is kept, because it also caches the downloads. -->
							<localRepositoryPath>${settings.localRepository}/.cache/submarine-cluster-tests</localRepositoryPath>
							<scope>test</scope>
							<pom>${project.basedir}/pom.xml</pom>
							<goals>
								<goal>--no-transfer-progress</goal>
								<goal>surefire:test</goal>
							</goals>
							<properties>
								<tests.spring-boot>4.0.0</tests.spring-boot>
							</properties>
							<noLog>true</noLog>
						</configuration>
						<executions>
							<execution>
								<goals>
									<goal>install</goal>
									<goal>run</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>

# Creates or upgrades the tables of Submarine Cluster. Include this file in your Liquibase changelog.
# Liquibase rejects a change set whose file has changed, so every change of a schema file needs new IDs.
databaseChangeLog:
  - changeSet:
      id: create-log-tables-postgresql-6
      author: submarine-cluster
      dbms: postgresql
      changes:
        - sqlFile:
            path: schema-postgresql.sql
            relativeToChangelogFile: true
            stripComments: true
  - changeSet:
      id: create-log-tables-mysql-2
      author: submarine-cluster
      dbms: mysql,mariadb
      changes:
        - sqlFile:
            path: schema-mysql.sql
            relativeToChangelogFile: true
            stripComments: true
  - changeSet:
      id: create-log-tables-h2-2
      author: submarine-cluster
      dbms: h2
      changes:
        - sqlFile:
            path: schema-h2.sql
            relativeToChangelogFile: true
            stripComments: true

<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Only what the compiler, Error Prone and the formatter do not check. No waivers. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileLength">
    <property name="max" value="400"/>
  </module>
  <module name="LineLength">
    <property name="max" value="100"/>
    <property name="ignorePattern" value="^(package|import) .*|.*https?://.*"/>
  </module>

  <!-- Test classes explain themselves by their names. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="MissingJavadocType"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="40"/>
    </module>
    <!-- Record components do not count; an overriding method cannot choose its parameters. -->
    <module name="ParameterNumber">
      <property name="max" value="4"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <!-- A switch over the ledger's events has no catch-all pattern, so the compiler finds it when an event is added. -->
    <module name="MatchXpath">
      <property name="id" value="noTotalPattern"/>
      <property name="query" value="//LITERAL_CASE//PATTERN_VARIABLE_DEF/TYPE/IDENT[@text='LedgerEvent']"/>
      <message key="matchxpath.match"
               value="No pattern for every LedgerEvent: name each, so that a new one fails to compile here."/>
    </module>
    <!-- Without a default the compiler finds every place that a new case touches.
         A switch over strings or numbers cannot be complete, so there it is allowed. -->
    <module name="MatchXpath">
      <property name="id" value="noDefault"/>
      <property name="query" value="//LITERAL_SWITCH[
          not(*[self::CASE_GROUP or self::SWITCH_RULE]/LITERAL_CASE
              //*[self::STRING_LITERAL or self::NUM_INT or self::CHAR_LITERAL])]
          /*[self::CASE_GROUP or self::SWITCH_RULE]
          /(LITERAL_DEFAULT | LITERAL_CASE/LITERAL_DEFAULT | LITERAL_CASE/EXPR/LITERAL_DEFAULT)"/>
      <message key="matchxpath.match"
               value="No default in a switch over a sealed type or an enum: name every case, so that a new one fails to compile here."/>
    </module>
  </module>
</module>
